package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.e2e.support.RandomValues;
import io.jangada.testing.Await;
import io.jangada.testing.server.SessionCalls;
import io.jangada.testing.server.StoreFiles;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Damages the storage engine of member processes, with and without peers that can replace it. */
@Tag("long")
final class CorruptStoreIT {
    private static final int VALUES = 40;
    private static final int VICTIM = 2;

    @RegisterExtension
    final EndToEndCluster cluster =
            EndToEndCluster.of(
                    "--heartbeat-interval=30",
                    "--election-timeout=300",
                    "--snapshot-count=20",
                    "--snapshot-catchup-entries=0");

    private final Client client = cluster.client().withTimeout(Await.TIMEOUT);

    /**
     * The victim gets its store from a peer, so its log lacks the data and its caches are empty.
     */
    @BeforeEach
    void start() throws IOException {
        cluster.startAll();
        awaitOnDisk(0);
        awaitOnDisk(1);
        stop(VICTIM);
        cluster.awaitLeader(0, 1);
        RandomValues.write(client, VALUES);
        compactLogs();
        cluster.start(VICTIM);
        cluster.awaitServing(VICTIM);
        assertThat(metric(VICTIM, "jangada_snapshots_restored_total")).isPositive();
    }

    @AfterEach
    void shutDown() throws IOException {
        cluster.shutDown();
    }

    @Test
    void memberIsRebuiltFromItsPeersAndKeepsServingOnceItIsAlone() throws IOException {
        awaitCheckpoint();
        String file = StoreFiles.corruptValues(cluster.data(VICTIM));
        readUntilItFails();

        awaitLog("the damaged state was replaced");
        cluster.awaitServing(VICTIM);
        assertThat(cluster.member(VICTIM).log()).contains(file).doesNotContain("refusing requests");
        assertThat(cluster.data(VICTIM).resolve("store/corrupt")).doesNotExist();
        RandomValues.check(cluster.client(VICTIM), VALUES);

        stop(VICTIM);
        StoreFiles.delete(cluster.data(VICTIM));
        compactLogs();
        cluster.start(VICTIM);
        cluster.awaitServing(VICTIM);
        RandomValues.check(cluster.client(VICTIM), VALUES);

        cluster.kill(0, 1);
        stop(VICTIM);
        List<String> forced = new ArrayList<>(cluster.command(VICTIM, cluster.data(VICTIM)));
        forced.add("--force-new-cluster");
        cluster.start(VICTIM, forced);
        cluster.awaitServing(VICTIM);
        file = StoreFiles.corruptValues(cluster.data(VICTIM));
        readUntilItFails();

        awaitLog("no other member can replace it");
        cluster.client(VICTIM).put("intact", "");
        assertThat(StoreFiles.largestTable(cluster.data(VICTIM))).hasFileName(file);

        assertThatThrownBy(this::watchAllValues).hasMessageContaining("the store is corrupt");

        assertThatThrownBy(this::deleteEachValueAndReturnIt)
                .hasMessageContaining("the write was applied");
        cluster.client(VICTIM).put("intact", "still");
    }

    @Test
    void twoDamagedMembersRepairEachOtherAndThenOneThatIsBehindTheirLogs() throws IOException {
        stop(VICTIM);
        cluster.awaitLeader(0, 1);
        Random random = new Random(1);
        List<String> values = new ArrayList<>();
        for (int member = 0; member < 2; member++) {
            byte[] incompressible = new byte[30_000];
            random.nextBytes(incompressible);
            values.add(Base64.getEncoder().encodeToString(incompressible));
            client.put("late/" + member, values.getLast());
        }
        compactLogs();
        for (int member = 0; member < 2; member++) {
            stop(member);
            StoreFiles.corruptText(
                    cluster.data(member), values.get(member).substring(20_000, 20_016));
        }

        for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
            cluster.start(member);
        }

        for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
            cluster.awaitServing(member);
            Client reader = cluster.client(member).withTimeout(Await.TIMEOUT);
            for (int key = 0; key < 2; key++) {
                assertThat(reader.get("late/" + key).orElseThrow().text())
                        .isEqualTo(values.get(key));
            }
        }
        for (int member : EndToEndCluster.others(VICTIM)) {
            Await.until(
                    "the repair",
                    () -> cluster.member(member).log().contains("derived the store again"));
        }
    }

    private void watchAllValues() throws InterruptedException {
        try (var watcher =
                cluster.client(VICTIM).watch(Watch.of(Range.prefix("random/")).from(1))) {
            while (watcher.next(Await.TIMEOUT) != null) {}
        }
    }

    private void deleteEachValueAndReturnIt() {
        for (int key = 0; key < VALUES; key++) {
            cluster.client(VICTIM)
                    .delete(Operation.Delete.of(Range.key("random/" + key)).withPrevious());
        }
    }

    /**
     * Each checkpoint adds a table of keys, and RocksDB compacts them once it has four. In CI,
     * MemberSupervisorTest and StoreSalvageTest cover an engine that stops.
     */
    @Test
    @Tag("slow")
    void memberSurvivesACompactionThatMeetsTheDamage() throws IOException {
        awaitCheckpoint();
        for (int round = 0; !cluster.member(VICTIM).log().contains("on the same store"); round++) {
            assertThat(round).as("rounds until a compaction").isLessThan(1000);
            StoreFiles.corruptKeys(cluster.data(VICTIM));
            client.put("filler", "");
        }

        awaitLog("derived the store again");
        cluster.awaitServing(VICTIM);
        RandomValues.check(cluster.client(VICTIM), VALUES);
        assertThat(cluster.data(VICTIM).resolve("store/corrupt")).doesNotExist();
    }

    @Test
    @Tag("slow")
    void memberStopsIfNoPeerCanSendAStoreAndIsRebuiltOnceOneCan() throws IOException {
        awaitCheckpoint();
        cluster.kill(0, 1);
        stop(VICTIM);
        StoreFiles.deleteManifest(cluster.data(VICTIM));

        cluster.start(VICTIM);
        assertStopsWith("MANIFEST", "no other member could send a snapshot");

        for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
            cluster.start(member);
        }
        cluster.awaitServing(VICTIM);
        RandomValues.check(cluster.client(VICTIM), VALUES);
    }

    /** Reads all values without retries, which must end with UNAVAILABLE. */
    private void readUntilItFails() {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(cluster.endpoint(VICTIM)).usePlaintext().build();
        RangeRequest all =
                RangeRequest.newBuilder()
                        .setKey(SessionCalls.text("random/"))
                        .setRangeEnd(SessionCalls.text("random0"))
                        .setSerializable(true)
                        .build();
        try {
            assertThatThrownBy(() -> SessionCalls.kv(channel).range(all))
                    .hasMessageStartingWith("UNAVAILABLE");
        } finally {
            channel.shutdownNow();
        }
    }

    private void awaitLog(String text) {
        Await.until(text, () -> cluster.member(VICTIM).log().contains(text));
    }

    private void assertStopsWith(String file, String reason) {
        assertThat(cluster.member(VICTIM).awaitExit()).isEqualTo(JangadaCommand.HALTED);
        assertThat(cluster.member(VICTIM).log().lines().toList().getLast()).contains(file, reason);
    }

    /** Writes until the other members' logs no longer reach back to now. */
    private void compactLogs() {
        long raftIndex = client.status(cluster.endpoint(cluster.awaitLeader(0, 1))).raftIndex();
        for (int member : EndToEndCluster.others(VICTIM)) {
            Await.until(
                    "m" + member + " compacts its log",
                    () -> {
                        client.put("filler", "");
                        return metric(member, "jangada_log_first_index") > raftIndex + 1;
                    });
        }
    }

    /** While the victim has its download, it can restore that again and needs no peer. */
    private void awaitCheckpoint() {
        long downloaded = metric(VICTIM, "jangada_snapshot_index");
        Await.until(
                "the victim replaces its download by a checkpoint",
                () -> {
                    client.put("filler", "");
                    return metric(VICTIM, "jangada_snapshot_index") > downloaded && !hasDownload();
                });
    }

    private boolean hasDownload() {
        String[] names = cluster.data(VICTIM).resolve("member").toFile().list();
        return Stream.of(names).anyMatch(name -> name.startsWith("snapshot-"));
    }

    private void awaitOnDisk(int member) {
        Await.sparingly("the store is on disk", () -> metric(member, "jangada_store_on_disk") == 1);
    }

    private void stop(int member) {
        cluster.member(member).signal("TERM");
        assertThat(cluster.member(member).awaitExit()).isZero();
    }

    private long metric(int member, String name) {
        return MetricsScraper.read(cluster.endpoint(member), name);
    }
}
