package io.jangada.transport;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BiPredicate;

import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The TLS configuration with which members authenticate each other.
 *
 * @param serves the key manager for inbound connections, on which this member is the TLS server
 * @param asks the key manager for outbound connections, on which this member is the TLS client
 * @param trust verifies peers' certificates in both directions
 * @param mutual whether connecting peers must present a certificate
 * @param protocols the enabled TLS versions, such as {@code TLSv1.3}; at least one
 * @param suites the enabled cipher suites, by their JDK names; empty for the JDK's defaults
 * @param proof the host verifier: whether a certificate is valid for a host. A peer that connects
 *     as a member must present a certificate for a host in that member's peer URLs.
 * @param revocations closes the connections whose certificates are revoked after the handshake
 */
public record PeerTls(
        X509ExtendedKeyManager serves,
        X509ExtendedKeyManager asks,
        X509ExtendedTrustManager trust,
        boolean mutual,
        List<String> protocols,
        List<String> suites,
        BiPredicate<X509Certificate, String> proof,
        RevocationWatch revocations) {

    public PeerTls {
        protocols = List.copyOf(protocols);
        suites = List.copyOf(suites);
    }

    /** Creates a configuration that checks certificates only in the handshake. */
    public PeerTls(
            X509ExtendedKeyManager serves,
            X509ExtendedKeyManager asks,
            X509ExtendedTrustManager trust,
            boolean mutual,
            List<String> protocols,
            List<String> suites,
            BiPredicate<X509Certificate, String> proof) {
        this(serves, asks, trust, mutual, protocols, suites, proof, RevocationWatch.NONE);
    }

    public PeerTls withRevocations(RevocationWatch watch) {
        return new PeerTls(serves, asks, trust, mutual, protocols, suites, proof, watch);
    }
}
