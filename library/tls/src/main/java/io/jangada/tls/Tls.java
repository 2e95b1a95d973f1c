package io.jangada.tls;

import java.util.List;

import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The TLS configuration of one listener or client. The constructor throws {@link
 * IllegalArgumentException} if {@code protocols} is empty.
 *
 * @param identity the certificate and key to present
 * @param trust verifies the other side's certificate
 * @param mutual whether connecting clients must present a certificate
 * @param protocols the enabled TLS versions, such as {@code TLSv1.2}
 * @param suites the enabled cipher suites, by their JDK names; empty for the JDK's defaults
 */
public record Tls(
        Identity identity,
        X509ExtendedTrustManager trust,
        boolean mutual,
        List<String> protocols,
        List<String> suites) {

    /** The TLS versions that are enabled by default. */
    public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    public Tls {
        protocols = List.copyOf(protocols);
        suites = List.copyOf(suites);
        if (protocols.isEmpty()) {
            throw new IllegalArgumentException(
                    "protocols must name at least one TLS version, but was empty");
        }
    }
}
