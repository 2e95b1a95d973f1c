package io.jangada.server.monitor;

import static io.jangada.server.metrics.PrometheusWriter.labels;

import io.jangada.server.config.SecurityConfig;
import io.jangada.server.metrics.PrometheusWriter;
import io.jangada.standby.etcd.EtcdSource;
import io.jangada.tls.Identity;
import io.jangada.tls.Tls;
import io.jangada.tls.Trust;
import io.jangada.transport.PeerTls;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Exports when each certificate in use expires. A scrape reloads changed files as a handshake does,
 * so it reports the certificates that the next connection gets.
 */
public record CertificateMetrics(SecurityConfig security, EtcdSource source) {
    private static final String NAME = "jangada_certificate_expiry_timestamp_seconds";

    public void write(PrometheusWriter out) {
        Tls clients = security.clients();
        PeerTls peers = security.peers();
        out.beginGauge(NAME, "When a certificate in use expires, in seconds since the Unix epoch.");
        if (clients != null) {
            write(out, "server", chain(clients.identity()));
            write(out, "client-ca", authorities(clients.trust()));
        }
        if (peers != null) {
            write(out, "peer-server", chain(peers.serves()));
            write(out, "peer-client", chain(peers.asks()));
            write(out, "peer-ca", authorities(peers.trust()));
        }
        write(out, "follow", chain(source.identity()));
        write(out, "follow-ca", authorities(source.trust()));
    }

    private static void write(
            PrometheusWriter out, String use, List<X509Certificate> certificates) {
        // Prometheus rejects a repeated series, and a bundle may repeat a subject and a serial.
        Map<String, Long> series = new LinkedHashMap<>();
        for (X509Certificate certificate : certificates) {
            String labels =
                    labels(
                            "use", use,
                            "subject", certificate.getSubjectX500Principal().getName(),
                            "serial", certificate.getSerialNumber().toString(16));
            series.merge(labels, certificate.getNotAfter().toInstant().getEpochSecond(), Math::max);
        }
        series.forEach((labels, expiry) -> out.sample(labels, expiry.longValue()));
    }

    private static List<X509Certificate> chain(@Nullable X509ExtendedKeyManager keys) {
        return keys instanceof Identity identity ? identity.chain() : List.of();
    }

    private static List<X509Certificate> authorities(@Nullable X509ExtendedTrustManager manager) {
        return manager instanceof Trust trust ? trust.authorities() : List.of();
    }
}
