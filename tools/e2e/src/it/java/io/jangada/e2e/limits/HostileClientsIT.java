package io.jangada.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.LatencyProbeClients;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * While one client misbehaves, the others keep at most twice their usual p99 latency. The hostile
 * client, the members and the other clients share one machine.
 */
@Tag("slow")
final class HostileClientsIT {
    private static final Duration WINDOW = Duration.ofMillis(1500);
    private static final int WINDOWS = 1;

    /** The machine may be slow during one attempt, but a real slowdown shows in every attempt. */
    private static final int ATTEMPTS = 4;

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of();

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*HANDSHAKES")
    void otherClientsKeepTheirLatency(HostileTraffic traffic) throws Exception {
        assertLatencyKept(CLUSTER, traffic);
    }

    static void assertLatencyKept(EndToEndCluster cluster, HostileTraffic traffic)
            throws Exception {
        try (LatencyProbeClients others = new LatencyProbeClients(cluster, traffic.name())) {
            List<String> attempts = new ArrayList<>();
            boolean passed = false;
            List<Long> _ = others.measure(WINDOW); // warm-up
            while (!passed && attempts.size() < ATTEMPTS) {
                List<Long> quiet = new ArrayList<>();
                List<Long> attacked = new ArrayList<>();
                for (int i = 0; i < WINDOWS; i++) {
                    quiet.addAll(others.measure(WINDOW));
                    try (HostileTraffic.RunningTraffic _ =
                            traffic.start(cluster.endpoint(i % EndToEndCluster.MEMBERS))) {
                        attacked.addAll(others.measure(WINDOW));
                    }
                    List<Long> _ = others.measure(WINDOW); // lets the member clean up
                }
                passed = LatencyProbeClients.p99(attacked) <= 2 * LatencyProbeClients.p99(quiet);
                attempts.add(
                        "%d us of %d calls, %d us of %d calls under attack"
                                .formatted(
                                        LatencyProbeClients.p99(quiet) / 1000,
                                        quiet.size(),
                                        LatencyProbeClients.p99(attacked) / 1000,
                                        attacked.size()));
            }
            System.out.println(traffic + ": " + attempts);
            assertThat(passed).as("%s", attempts).isTrue();
        }
        assertAliveWithoutOutOfMemory(cluster);
    }

    static void assertAliveWithoutOutOfMemory(EndToEndCluster cluster) {
        for (int i = 0; i < cluster.endpoints().size(); i++) {
            assertThat(cluster.member(i).isAlive()).isTrue();
            assertThat(cluster.member(i).log()).doesNotContain("OutOfMemoryError", "out of memory");
        }
    }
}
