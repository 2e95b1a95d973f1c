package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.Client;
import io.jangada.client.Maintenance.Alarm;
import io.jangada.e2e.membership.JoiningMember;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.LogFiles;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;
import io.jangada.testing.server.StoreFiles;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Changes the stores of member processes in a way that no checksum shows. */
@Tag("long")
final class ConsistencyCheckIT {
    private static final int[] ALL = {0, 1, 2};
    private static final String PLANTED = "planted";
    private static final String SET_ASIDE = "; moved it to ";
    private static final String ALARM = "jangada_corrupt_alarm";
    private static final String FREQUENT_CHECKS = "--corrupt-check-time=300ms";

    @RegisterExtension
    final EndToEndCluster cluster =
            EndToEndCluster.of(
                    "--heartbeat-interval=50",
                    "--election-timeout=500",
                    "--snapshot-catchup-entries=0");

    private final Client client = cluster.client().withTimeout(Await.TIMEOUT);
    private final List<String> server = new ArrayList<>(JangadaCommand.server());

    @AfterEach
    void shutDown() throws IOException {
        cluster.shutDown();
    }

    @Test
    void periodicCheckRebuildsTheMemberThatDiffersUnderLoad() throws IOException {
        start(FREQUENT_CHECKS);
        try (WriteLoad load = WriteLoad.start(cluster.endpoints(), 2, Duration.ofMillis(10))) {
            load.awaitMore(50);
            int victim = cluster.awaitLeader();
            stopAndPlant(victim);

            launch(victim);

            awaitRebuilt(victim);
            load.awaitMore(50);
            load.stop();
            WriteAudit.check(cluster, load, ALL);
            for (int other : EndToEndCluster.others(victim)) {
                assertThat(cluster.member(other).log()).doesNotContain("raised the CORRUPT alarm");
            }
        }
    }

    /**
     * The log is compacted, so the store has to come from a peer. In CI, CorruptAlarmTest covers
     * the initial check.
     */
    @Test
    @Tag("slow")
    void initialCheckKeepsClientsAwayUntilTheStoreIsRebuilt() throws IOException {
        start("--feature-gates=InitialCorruptCheck=true", "--snapshot-bytes=" + (4 << 20));
        File oldest = LogFiles.segments(cluster.data(0)).getFirst();
        while (oldest.exists()) {
            client.put("filler", "x".repeat(1 << 20));
        }
        stopAndPlant(0);

        launch(0);
        cluster.awaitServing(0);

        assertThat(cluster.client(0).get(PLANTED)).isEmpty();
        awaitRebuilt(0);
        assertThat(metric(0, "jangada_snapshots_restored_total")).isPositive();
    }

    /** In CI, CorruptAlarmTest and ConsistencyWorkloadTest cover a dispute. */
    @Test
    @Tag("slow")
    void membersWithoutAMajorityServeNothingUntilTheThirdDecides() throws IOException {
        start(FREQUENT_CHECKS);
        client.put("key", "value");
        cluster.kill(2);
        // m0 must apply every check in which m2 took part, or m2's hashes would outvote it later.
        cluster.awaitServing(0);
        stopAndPlant(0);
        launch(0);

        for (int member : new int[] {0, 1}) {
            cluster.member(member).awaitLine("none has a majority of the voters");
            assertThatThrownBy(() -> cluster.client(member).get("key"))
                    .hasMessageContaining("corrupt cluster");
        }
        cluster.kill(1);
        launch(1);
        cluster.member(1).awaitLine("recovered term");
        Await.until("m1 responds", () -> cluster.status(1).isPresent());
        assertThat(metric(1, ALARM)).isEqualTo(1);
        assertThat(cluster.member(0).log()).doesNotContain(SET_ASIDE);

        launch(2);

        awaitRebuilt(0);
        cluster.awaitServing(1);
        assertThat(cluster.client(1).get("key")).isPresent();
        assertThat(cluster.member(1).log()).doesNotContain(SET_ASIDE);
    }

    /** The runbook "Stores that differ", where no two stores agree and only m0's is right. */
    @Test
    void rightStoreSurvivesIfAllWrongMembersAreRemovedBeforeOneIsAdded() throws IOException {
        start();
        client.put("key", "value");
        long[] ids = IntStream.of(ALL).mapToLong(this::memberId).toArray();
        IntStream.of(ALL).forEach(this::stop);
        StoreFiles.putBehindTheLog(cluster.data(1), PLANTED, "one");
        StoreFiles.putBehindTheLog(cluster.data(2), PLANTED, "two");
        server.add(FREQUENT_CHECKS);
        IntStream.of(ALL).forEach(this::launch);
        cluster.member(0).awaitLine("none has a majority of the voters");

        cluster.removeMember(ids[2]);
        cluster.removeMember(ids[1]);
        try (var joiner = new JoiningMember("new", cluster.directory(), FREQUENT_CHECKS);
                Client fresh = Client.builder().endpoints(List.of(joiner.endpoint())).build()) {
            cluster.awaitServing(0);
            var _ = joiner.add(cluster.client(0), false);
            joiner.start(EndToEndCluster.name(0) + "=" + cluster.peer(0));
            joiner.awaitServing();
            assertThat(fresh.get("key")).isPresent();
            assertThat(fresh.get(PLANTED)).isEmpty();
            assertThat(cluster.member(0).log()).doesNotContain(SET_ASIDE);
        }
    }

    private long memberId(int member) {
        return cluster.awaitStatus(member).header().memberId();
    }

    private void start(String... flags) throws IOException {
        server.addAll(List.of(flags));
        cluster.startAll(server);
        for (int member : ALL) {
            Await.sparingly(
                    "the store is on disk",
                    () -> metric(member, "jangada_store_durable_index") > 0);
        }
    }

    private void stop(int member) {
        cluster.member(member).signal("TERM");
        cluster.member(member).awaitExit();
    }

    private void stopAndPlant(int member) {
        stop(member);
        StoreFiles.putBehindTheLog(cluster.data(member), PLANTED, "value");
    }

    private void awaitRebuilt(int member) {
        cluster.member(member).awaitLine("differs from the stores of a majority of the voters");
        cluster.member(member).awaitLine(SET_ASIDE);
        cluster.awaitServing(member);
        assertThat(cluster.client(member).get(PLANTED)).isEmpty();
        assertThat(cluster.data(member).resolve("member/store/corrupt")).isNotEmptyDirectory();
        assertThat(cluster.data(member).resolve("member/alarm")).doesNotExist();
        Await.until(
                "no member lists an alarm",
                () -> IntStream.of(ALL).allMatch(i -> alarms(i).isEmpty()));
    }

    private List<Alarm> alarms(int member) {
        cluster.awaitServing(member);
        return cluster.client(member).maintenance().alarms().alarms();
    }

    private void launch(int member) {
        cluster.start(member, cluster.command(member, cluster.data(member), server));
    }

    private long metric(int member, String name) {
        return MetricsScraper.read(cluster.endpoint(member), name);
    }
}
