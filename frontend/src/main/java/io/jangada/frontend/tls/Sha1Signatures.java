package io.jangada.frontend.tls;

import java.security.Security;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lets the JDK accept a TLS 1.2 handshake that is signed with RSA and SHA-1, as BoringSSL does. A
 * hello does not show that its client will sign that way, so a port cannot hand such a client to
 * BoringSSL.
 */
public final class Sha1Signatures {
    private static final String POLICY = "jdk.tls.disabledAlgorithms";
    private static final String RULE = "rsa_pkcs1_sha1 usage HandshakeSignature";

    private Sha1Signatures() {}

    /**
     * Removes the rule from the JDK's security policy, unless the operator has chosen a provider.
     * The JDK has one policy for the whole process, and reads it at its first use of TLS.
     */
    public static void allow() {
        String policy = Security.getProperty(POLICY);
        if (policy != null && TlsProviderSelector.isAutomatic()) {
            List<String> rules =
                    Stream.of(policy.split(",", -1))
                            .filter(rule -> !rule.strip().equals(RULE))
                            .toList();
            Security.setProperty(POLICY, String.join(",", rules));
        }
    }
}
