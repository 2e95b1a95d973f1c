package io.jangada.frontend.crypto;

import io.jangada.transport.text.ExceptionMessages;

import org.conscrypt.Conscrypt;
import org.jspecify.annotations.Nullable;

import java.security.Provider;
import java.security.Security;
import java.util.List;

/**
 * Offers the costly algorithms of TLS, from Conscrypt's BoringSSL, under the names and key types
 * that the JDK's TLS asks for. A key that BoringSSL refuses passes on to the JDK's own providers.
 */
public final class NativeCryptoProvider extends Provider {
    public static final String NAME = "Jangada";

    private static final long serialVersionUID = 1;
    private static final String PROPERTY = "jangada.tlsProvider";

    private NativeCryptoProvider() {
        super(NAME, "1", "BoringSSL's algorithms for the JDK's TLS");
        for (String name :
                List.of("SHA256withECDSA", "SHA384withECDSA", "SHA512withECDSA", "Ed25519")) {
            put(
                    "Signature." + name,
                    Library.CONSCRYPT.getService("Signature", name).getClassName());
        }
        put("Signature.RSASSA-PSS", RsaPssSignature.class.getName());
        put("KeyPairGenerator.XDH", X25519.Generator.class.getName());
        put("KeyAgreement.XDH", X25519.Agreement.class.getName());
        put("Cipher.AES/GCM/NoPadding", AesGcmCipher.class.getName());
    }

    /** Returns what is wrong with the system property that switches this provider off, or null. */
    public static @Nullable String findSettingDefect() {
        String setting = System.getProperty(PROPERTY, "auto");
        return setting.equals("auto") || setting.equals("jdk")
                ? null
                : "-D%s must be auto or jdk, was \"%s\"".formatted(PROPERTY, setting);
    }

    /**
     * Makes this the first provider of the process, if its library loads.
     *
     * @return whose cryptography the process uses, for the log
     */
    public static String install() {
        if ("jdk".equals(System.getProperty(PROPERTY))) {
            return "the JDK's cryptography, because of -D" + PROPERTY + "=jdk";
        }
        try {
            Conscrypt.checkAvailability();
            Security.insertProviderAt(new NativeCryptoProvider(), 1);
            return "BoringSSL's cryptography";
        } catch (LinkageError unavailable) {
            return "the JDK's cryptography, because BoringSSL cannot be loaded: "
                    + ExceptionMessages.describe(unavailable);
        }
    }
}
