package io.jangada.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.LatencyProbeClients;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sends every kind of hostile traffic to the client and peer ports in turn, with quiet periods for
 * half of the time. The system property {@code it.minutes} sets the duration (default 1).
 */
@Tag("slow")
final class HostileTrafficSoakIT {
    private static final Duration WINDOW = Duration.ofSeconds(5);

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of();

    @Test
    void latencyHoldsUnderAllKindsOfHostileTraffic() throws Exception {
        Duration limit = Duration.ofMinutes(Integer.getInteger("it.minutes", 1));
        List<Long> quiet = new ArrayList<>();
        List<Long> attacked = new ArrayList<>();
        List<HostileTraffic> kinds = List.of(HostileTraffic.values());
        long connections = 0;
        long startNanos = System.nanoTime();
        try (LatencyProbeClients others = new LatencyProbeClients(CLUSTER, "served")) {
            List<Long> _ = others.measure(WINDOW); // warm-up
            for (int i = 0; System.nanoTime() - startNanos < limit.toNanos(); i++) {
                quiet.addAll(others.measure(WINDOW));
                HostileTraffic traffic = kinds.get(i / 2 % kinds.size());
                int member = i % EndToEndCluster.MEMBERS;
                String victim =
                        i % 2 == 0
                                ? CLUSTER.endpoint(member)
                                : "127.0.0.1:" + CLUSTER.peerPorts().get(member);
                List<Long> latencies;
                try (HostileTraffic.RunningTraffic running = traffic.start(victim)) {
                    latencies = others.measure(WINDOW);
                    connections += running.opened();
                }
                attacked.addAll(latencies);
                System.out.println(
                        traffic
                                + " to "
                                + victim
                                + ": "
                                + LatencyProbeClients.p99(latencies) / 1000
                                + " us");
            }
        }
        HostileClientsIT.assertAliveWithoutOutOfMemory(CLUSTER);
        Map<String, Long> counts =
                new TreeMap<>(
                        Map.of(
                                "minutes",
                                limit.toMinutes(),
                                "connections",
                                connections,
                                "puts beside it",
                                (long) attacked.size(),
                                "p99 us alone",
                                LatencyProbeClients.p99(quiet) / 1000,
                                "p99 us beside it",
                                LatencyProbeClients.p99(attacked) / 1000));
        System.out.println(counts);
        assertThat(LatencyProbeClients.p99(attacked))
                .isLessThanOrEqualTo(2 * LatencyProbeClients.p99(quiet));
    }
}
