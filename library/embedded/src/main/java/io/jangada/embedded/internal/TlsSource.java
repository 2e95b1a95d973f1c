package io.jangada.embedded.internal;

import io.jangada.tls.Demands;
import io.jangada.tls.Identity;
import io.jangada.tls.Names;
import io.jangada.tls.Tls;
import io.jangada.tls.Trust;
import io.jangada.transport.Address;
import io.jangada.transport.PeerTls;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;

import javax.net.ssl.X509ExtendedTrustManager;

/** A builder's TLS setting, whose files are read at the start. */
public interface TlsSource {
    PeerTls load() throws IOException;

    static TlsSource ofPem(Path authority, Path certificate, Path key) {
        Objects.requireNonNull(authority, "tls authority must not be null");
        Objects.requireNonNull(certificate, "tls certificate must not be null");
        Objects.requireNonNull(key, "tls key must not be null");
        return () -> {
            try {
                Identity identity = Identity.of(certificate, key);
                Trust trust = Trust.of(authority, null, Demands.NONE);
                return new PeerTls(
                        identity,
                        identity,
                        trust,
                        true,
                        Tls.PROTOCOLS,
                        List.of(),
                        TlsSource::isMemberAt);
            } catch (IOException unusable) {
                throw new IOException("tls: " + unusable.getMessage(), unusable);
            }
        };
    }

    /** Uses an application's own settings, and closes the connections that its trust revokes. */
    static TlsSource of(PeerTls tls) {
        return () -> withRevocations(tls, tls.trust());
    }

    static PeerTls withRevocations(PeerTls tls, X509ExtendedTrustManager trust) {
        return trust instanceof Trust files && files.hasRevocationFile()
                ? tls.withRevocations(files::watch)
                : tls;
    }

    /**
     * A member also serves with its certificate, so an administrator's is none even with a host.
     */
    private static boolean isMemberAt(X509Certificate certificate, String host) {
        return Trust.allowsServer(certificate) && Names.covers(certificate, host);
    }

    /** Refuses a PEM certificate that the peers would refuse for the address of {@code owner}. */
    static void requireCovers(@Nullable PeerTls tls, Address own, String owner) throws IOException {
        if (tls != null && tls.serves() instanceof Identity pem) {
            X509Certificate certificate = pem.certificate();
            if (!Trust.allowsServer(certificate) && Names.covers(certificate, own.host())) {
                throw new IOException(
                        "tls: the certificate of %s lacks the extended key usage serverAuth, which a member needs"
                                .formatted(certificate.getSubjectX500Principal()));
            }
            if (!tls.proof().test(certificate, own.host())) {
                throw new IOException(
                        "tls: the certificate of %s has no subject alternative name for %s, the host of %s"
                                .formatted(
                                        certificate.getSubjectX500Principal(), own.host(), owner));
            }
        }
    }
}
