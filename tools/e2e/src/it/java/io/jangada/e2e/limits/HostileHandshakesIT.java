package io.jangada.e2e.limits;

import io.jangada.e2e.security.SecureIT;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Like {@link HostileClientsIT}, with TLS handshakes by a client without a certificate against
 * members under {@code --secure}.
 */
@Tag("slow")
final class HostileHandshakesIT {
    private static final TestCertificates CERTIFICATES = SecureIT.certificates();

    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.secure(
                    CERTIFICATES.secureFlags("db"), SecureIT.client(CERTIFICATES, "root"));

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*HANDSHAKES")
    void otherClientsKeepTheirLatency(HostileTraffic traffic) throws Exception {
        HostileClientsIT.assertLatencyKept(CLUSTER, traffic);
    }
}
