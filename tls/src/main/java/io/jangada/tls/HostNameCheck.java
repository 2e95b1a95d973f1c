package io.jangada.tls;

import org.jspecify.annotations.Nullable;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Consumer;

import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;

/**
 * Verifies a server's certificate against a host name whose syntax the JDK rejects, such as {@code
 * etcd_1}. The name must match a subject alternative name. The JDK verifies all other names itself.
 */
final class HostNameCheck {
    /** The JDK's validation of the chain, which includes the name if the connection asks for it. */
    @FunctionalInterface
    interface Validation {
        void run() throws CertificateException;
    }

    private HostNameCheck() {}

    /**
     * Runs {@code validation} and verifies the host name, on the thread of the handshake.
     *
     * @param parameters a copy of the connection's parameters
     * @param apply sets the connection's parameters
     */
    static void validate(
            X509Certificate[] chain,
            @Nullable SSLSession handshake,
            SSLParameters parameters,
            Consumer<SSLParameters> apply,
            Validation validation)
            throws CertificateException {
        String algorithm = parameters.getEndpointIdentificationAlgorithm();
        String host = handshake == null ? null : handshake.getPeerHost();
        if (!"HTTPS".equalsIgnoreCase(algorithm)
                || host == null
                || chain.length == 0
                || isLeftToJdk(chain[0], host)) {
            validation.run();
            return;
        }
        // Null would leave the algorithm unchanged.
        parameters.setEndpointIdentificationAlgorithm("");
        apply.accept(parameters);
        try {
            validation.run();
        } finally {
            parameters.setEndpointIdentificationAlgorithm(algorithm);
            apply.accept(parameters);
        }
        if (!Names.covers(chain[0], host)) {
            throw new CertificateException(
                    "No subject alternative DNS name matching " + host + " found.");
        }
    }

    private static boolean isLeftToJdk(X509Certificate leaf, String host) {
        if (host.contains(":")) {
            return true; // An IPv6 address.
        }
        if (host.endsWith(".")) {
            // The JDK drops the host's trailing dot, but rejects one in the certificate.
            return isJdkSyntax(host.substring(0, host.length() - 1)) && !Names.covers(leaf, host);
        }
        return isJdkSyntax(host);
    }

    private static boolean isJdkSyntax(String host) {
        try {
            SNIHostName unused = new SNIHostName(host);
            return true;
        } catch (IllegalArgumentException rejected) {
            return false;
        }
    }
}
