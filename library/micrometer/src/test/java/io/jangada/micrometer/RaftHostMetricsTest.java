package io.jangada.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftTestCluster;
import io.jangada.embedded.RaftTestHosts;
import io.jangada.raft.Bytes;
import io.jangada.testing.Await;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class RaftHostMetricsTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @TempDir Path directory;

    private RaftTestHosts<Long> startWithGroups(int count) throws IOException {
        RaftTestHosts<Long> hosts =
                RaftTestCluster.startHosts(
                        directory, 1, _ -> RaftNode.builder((index, _) -> index));
        for (int group = 0; group < count; group++) {
            hosts.host(1).createGroup(group, hosts.addresses()).join();
        }
        return hosts;
    }

    private static long updateThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("jangada-metrics"))
                .count();
    }

    @Test
    void groupsShareOneThread() throws IOException {
        try (var hosts = startWithGroups(8)) {
            long before = updateThreads();
            List<RaftMetrics> metrics =
                    hosts.host(1).groups().stream()
                            .map(group -> new RaftMetrics(hosts.host(1).group(group)))
                            .toList();
            metrics.forEach(each -> each.bindTo(registry));

            assertThat(updateThreads()).isLessThanOrEqualTo(before + 1);
            metrics.forEach(RaftMetrics::close);
        }
    }

    @Test
    void publishesTheTotalsOfAllGroups() throws IOException {
        try (var hosts = startWithGroups(2);
                RaftHostMetrics metrics = new RaftHostMetrics(hosts.host(1))) {
            RaftHost<Long> host = hosts.host(1);
            metrics.bindTo(registry);
            host.createGroup(2, hosts.addresses()).join();
            Await.until(() -> gauge("ready") == 1);
            host.group(0).close();

            assertThat(
                            List.of(
                                    gauge("groups"),
                                    gauge("groups.led"),
                                    gauge("groups.failed"),
                                    gauge("ready"),
                                    gauge("healthy")))
                    .containsExactly(3.0, 2.0, 1.0, 1.0, 0.0);
            long commits = commits();
            Await.until(() ->
                    host.group(2).propose(Bytes.utf8("x")).join().orElseThrow() > 0
                            && commits() > commits + 10);
            String page = Files.readString(Path.of("../../docs/operate/embedded-operations.md"));
            assertThat(registry.getMeters())
                    .allSatisfy(meter ->
                            assertThat(page)
                                    .contains(
                                            "`"
                                                    + meter.getId()
                                                            .getName()
                                                            .replace("jangada.host.", "")
                                                    + "`"));
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    private long commits() {
        return registry.get("jangada.host.commit.latency").timer().count();
    }

    private double gauge(String name) {
        return registry.get("jangada.host." + name).gauge().value();
    }
}
