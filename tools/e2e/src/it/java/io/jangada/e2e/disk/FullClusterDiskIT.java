package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.CallException;
import io.jangada.client.KeyValue;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.EngineActivity;
import io.jangada.e2e.support.Etcdctl;
import io.jangada.e2e.support.LoopDisks;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.e2e.support.RandomValues;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** Three members on ext4 and xfs, whose disks another program fills. */
@Tag("slow")
final class FullClusterDiskIT {
    /** About 20 MB. */
    private static final int VALUES = 300;

    /** Less than the ten seconds for which a member waits for its last flush. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(9);

    private static final LoopDisks DISKS = new LoopDisks(0);

    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.in(DISKS, EngineActivity.flags());

    @BeforeEach
    void awaitEngines() {
        for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
            String endpoint = CLUSTER.endpoint(member);
            Await.until(
                    "the store is on disk",
                    () -> MetricsScraper.read(endpoint, "jangada_store_on_disk") == 1);
        }
    }

    @Test
    void fullMembersServeReadsRestartAndRecover() {
        RandomValues.write(CLUSTER.client(), 30);
        int leader = CLUSTER.awaitLeader();
        int[] others = EndToEndCluster.others(leader);
        DISKS.fill(leader, 0);
        int _ = CLUSTER.awaitLeader(others);
        CLUSTER.client(others[0]).put("during", "1");
        assertRejectsWritesAndServesReads(leader);

        for (int member : others) {
            DISKS.fill(member, 0);
        }
        for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
            stop(member);
            CLUSTER.start(member);
            CLUSTER.awaitServing(member);
            assertRejectsWritesAndServesReads(member);
        }

        for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
            DISKS.free(member);
            awaitWritable(member);
        }
        try (WriteLoad load = WriteLoad.start(CLUSTER, 2)) {
            EngineActivity.await(CLUSTER, 0, 1, 2);
            load.stop();
            WriteAudit.check(CLUSTER, load, 0, 1, 2);
        }
    }

    @Test
    void etcdctlAvoidsAFollowerWhoseDiskIsFull() {
        Tools.require("etcdctl");
        int victim = EndToEndCluster.others(CLUSTER.awaitLeader())[0];
        DISKS.fill(victim, 0);
        Await.until("it rejects writes", () -> !tryPut(victim));
        String all =
                String.join(",", CLUSTER.endpoint(0), CLUSTER.endpoint(1), CLUSTER.endpoint(2));
        for (int i = 0; i < 20; i++) {
            assertThat(new Etcdctl(CLUSTER).runAt(all, "put", "k", "v").status()).isZero();
        }
        DISKS.free(victim);
        awaitWritable(victim);
    }

    /** The leader keeps sending entries, until RocksDB itself runs out of space in a flush. */
    @Test
    void followerSurvivesAFlushThatDoesNotFit() {
        int[] followers = EndToEndCluster.others(CLUSTER.awaitLeader());
        int victim = followers[0];
        DISKS.fill(victim, 0);
        RandomValues.write(CLUSTER.client(followers[1]), VALUES);
        for (int mebibytes = 0; mebibytes < 16; mebibytes++) { // beyond the write buffers
            CLUSTER.client(followers[1]).put("filler", "x".repeat(1 << 20));
        }
        Await.until(
                "the follower stops applying",
                () -> {
                    CLUSTER.client(followers[1]).put("filler", "x".repeat(1 << 20));
                    return appliedIndex(followers[1]) - appliedIndex(victim) > 10;
                });

        DISKS.free(victim);
        awaitWritable(victim);
        RandomValues.check(CLUSTER.client(victim), VALUES);
    }

    private static long appliedIndex(int member) {
        return CLUSTER.client().status(CLUSTER.endpoint(member)).raftAppliedIndex();
    }

    @Test
    void followerWaitsForRoomToImportASnapshotAndCanBeStopped() {
        int leader = CLUSTER.awaitLeader();
        int victim = EndToEndCluster.others(leader)[0];
        stop(victim);
        // The follower also has its reserve, so the store must be much larger than that.
        int values = 6 * VALUES;
        RandomValues.write(CLUSTER.client(leader), values);
        long storeBytes =
                MetricsScraper.read(CLUSTER.endpoint(leader), "jangada_store_disk_size_in_bytes");
        // Room for the download, but not for the engine that is made of it.
        DISKS.fill(victim, storeBytes * 5 / 4);
        CLUSTER.start(victim);
        Await.until("the import begins", () -> isImporting(victim));
        Await.until(
                "the import runs out of space",
                () -> CLUSTER.data(victim).toFile().getUsableSpace() < 10 << 20);
        assertThat(isImporting(victim)).isTrue();
        stop(victim);

        CLUSTER.start(victim);
        CLUSTER.member(victim).awaitLine("the disk is full, so the state machine is stuck");
        DISKS.free(victim);
        awaitWritable(victim);
        RandomValues.check(CLUSTER.client(victim), values);
    }

    private static boolean isImporting(int member) {
        Path store = CLUSTER.data(member).resolve("member/store");
        return Stream.of(store.toFile().list()).anyMatch(name -> name.endsWith(".inactive"));
    }

    private static void assertRejectsWritesAndServesReads(int member) {
        Await.until("it rejects writes", () -> !tryPut(member));
        assertThatThrownBy(() -> CLUSTER.client(member).put("more", "x"))
                .hasMessage("etcdserver: mvcc: database space exceeded");
        assertThat(CLUSTER.client(member).get("during").map(KeyValue::text)).hasValue("1");
        RandomValues.check(CLUSTER.client(member), 30);
    }

    private static void awaitWritable(int member) {
        Await.until("it accepts writes", () -> tryPut(member));
    }

    private static boolean tryPut(int member) {
        try {
            CLUSTER.client(member).put("probe", "");
            return true;
        } catch (CallException refused) {
            assertThat(CLUSTER.member(member).isAlive()).as("the member lives").isTrue();
            return false;
        }
    }

    private static void stop(int member) {
        CLUSTER.member(member).signal("TERM");
        assertThat(CLUSTER.member(member).awaitExit(STOP_LIMIT)).isZero();
    }
}
