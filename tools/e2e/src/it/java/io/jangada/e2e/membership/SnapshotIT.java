package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;
import java.util.List;

/**
 * Member processes take snapshots, truncate their logs, send a snapshot to a member that was down,
 * restart from their snapshots, and send one to a new member. In CI, RollingUpgradeIT and
 * TrainingTest send snapshots between servers.
 */
@Tag("slow")
final class SnapshotIT {
    private static final int ENTRIES = 200;

    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.withShortTimeouts(
                    "--snapshot-count=" + ENTRIES,
                    "--snapshot-catchup-entries=0",
                    "--strict-reconfig-check=false");

    @Test
    void logTruncationAndSnapshotTransferLoseNothing() {
        int stopped = EndToEndCluster.others(CLUSTER.awaitLeader())[0];
        int[] running = EndToEndCluster.others(stopped);
        try (WriteLoad load = WriteLoad.start(CLUSTER.endpoints(), 8, Duration.ofMillis(10))) {
            load.awaitMore(ENTRIES / 2);
            CLUSTER.kill(stopped);
            load.awaitMore(6 * ENTRIES);
            for (int member : running) {
                awaitTruncatedLog(member);
            }

            CLUSTER.start(stopped);
            CLUSTER.awaitServing(stopped);
            assertThat(metric(stopped, "jangada_snapshots_restored_total")).isPositive();
            load.awaitMore(2 * ENTRIES);
            load.stop();
            WriteAudit.check(CLUSTER, load, 0, 1, 2);

            CLUSTER.kill(0, 1, 2);
            for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
                CLUSTER.start(member);
            }
            for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
                CLUSTER.awaitServing(member);
                assertThat(metric(member, "jangada_snapshot_index")).isGreaterThan(6 * ENTRIES);
                assertThat(metric(member, "jangada_snapshots_restored_total")).isZero();
            }
            WriteAudit.check(CLUSTER, load, 0, 1, 2);

            joinWithTheLeadersFiles(load);
        }
    }

    private static void joinWithTheLeadersFiles(WriteLoad load) {
        // A restart recovers whole segments, so the logs start at 1 again until the next snapshot.
        // Any member may lead during the join, and one that has the whole log would send that.
        try (WriteLoad _ = WriteLoad.start(CLUSTER.endpoints(), 8, Duration.ofMillis(10))) {
            for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
                awaitTruncatedLog(member);
            }
        }
        try (JoiningMember joiner = new JoiningMember("new", CLUSTER.directory())) {
            var _ = joiner.add(CLUSTER.client(), false);
            joiner.start(CLUSTER.initialCluster());
            joiner.awaitServing();

            assertThat(MetricsScraper.read(joiner.endpoint(), "jangada_store_on_disk")).isOne();
            assertThat(joiner.log())
                    .contains("imported the snapshot")
                    .doesNotContain("moving the store");
            WriteAudit.check(load, List.of(CLUSTER.client(0), joiner.client()));
        }
    }

    private static void awaitTruncatedLog(int member) {
        Await.sparingly(
                "the log is truncated",
                () -> metric(member, "jangada_log_first_index") > 2 * ENTRIES);
    }

    private static long metric(int member, String name) {
        return MetricsScraper.read(CLUSTER.endpoint(member), name);
    }
}
