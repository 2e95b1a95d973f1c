package io.jangada.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Frame;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.support.DurableClusterTestBase;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Message;
import io.jangada.raft.Standing;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

/** The snapshots that a leader with a durable state machine takes for its followers. */
@Tag("long")
class DurableTransferTest extends DurableClusterTestBase {
    private static final int CHUNK_BYTES = 1 << 20;

    /** Returns a follower that needs a snapshot, which will have three chunks. */
    private VirtualMember leaveBehind() {
        world.all().forEach(one -> one.storage.paddingBytes = 2 * CHUNK_BYTES);
        VirtualMember follower = world.follower();
        world.partitioned.add(follower.id);
        add(50);
        world.run(500 * MS);
        assertThat(world.leader().counter.snapshots).as("snapshots for a silent follower").isZero();
        world.partitioned.clear();
        return follower;
    }

    /** Reports the broken connection after its last frames, as a transport does. */
    private VirtualMember reconnect(VirtualMember restarted) {
        world.run(5 * MS);
        world.leader().member.receiver().lost(restarted.id);
        return restarted;
    }

    /** Lets a download get its first chunk and no more. */
    private void stallAfterFirstChunk(VirtualMember follower) {
        world.lost =
                message -> message instanceof Message.SnapshotChunk chunk && chunk.offset() > 0;
        world.until(() -> follower.member.stats().snapshotReceived() > 0);
    }

    @Test
    void leaderTakesNoSnapshotWhileItsMachineLacksSpace() {
        VirtualMember follower = leaveBehind();
        world.all().forEach(one -> one.storage.diskFull = true);
        world.run(5_000 * MS);
        assertThat(world.all()).allMatch(one -> one.counter.snapshots == 0);

        world.all().forEach(one -> one.storage.diskFull = false);
        awaitSum(follower, 50);
    }

    @Test
    void restartedLeaderSendsASnapshotToTheFollowerThatItNeedsForAQuorum() {
        VirtualMember leader = world.leader();
        VirtualMember behind = leaveBehind();
        world.all().stream()
                .filter(one -> one != leader && one != behind)
                .forEach(one -> world.partitioned.add(one.id));
        assertThat(leader.storage.written.sum()).isGreaterThan(leader.storage.flushed.sum());

        world.restart(leader);
        awaitSum(behind, 50);
        add(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sendsOneSnapshotAndLeavesNoFullFile(boolean seekable) {
        VirtualMember leader = world.leader();
        leader.storage.seekable = seekable;
        VirtualMember follower = leaveBehind();
        stallAfterFirstChunk(follower);
        assertThat(files(leader, "snapshot-")).hasSize(seekable ? 0 : 1);
        world.lost = _ -> false;
        awaitSum(follower, 50);
        world.run(100 * MS);

        assertThat(leader.counter.snapshots).isEqualTo(1);
        assertThat(leader.counter.openSnapshots).isZero();
        assertThat(files(leader, "snapshot-")).isEmpty();
        assertThat(files(follower, "snapshot-")).isEmpty();
        follower.storage.losePower();
        VirtualMember again = world.restart(follower);
        awaitSum(again, 50);
        assertThat(again.machine.restoredVersion).isZero();
    }

    @Test
    void restoresAgainIfTheRestoredStateWasNotFlushed() {
        VirtualMember follower = leaveBehind();
        follower.storage.flushStalled = true;
        awaitSum(follower, 50);
        world.run(100 * MS);
        follower.storage.losePower();
        world.partitioned.add(follower.id);

        VirtualMember again = world.restart(follower);
        world.until(() -> again.counter.sum == 50);
    }

    @Test
    void keepsTheSnapshotFileIfARestartFindsTheRestoredStateUnflushed() {
        VirtualMember follower = leaveBehind();
        follower.storage.flushStalled = true;
        awaitSum(follower, 50);
        VirtualMember killed = reconnect(world.restart(follower));
        awaitSum(killed, 50);
        world.run(3_000 * MS);
        assertThat(killed.machine.restoredVersion).isZero();

        killed.storage.losePower();
        assertThat(killed.storage.written.sum()).isZero();
        world.partitioned.add(killed.id);
        VirtualMember again = world.restart(killed);
        world.until(() -> again.counter.sum == 50);
    }

    @Test
    void resumesAfterARestartAndKeepsTheLogMeanwhile() {
        VirtualMember leader = world.leader();
        VirtualMember follower = leaveBehind();
        stallAfterFirstChunk(follower);
        add(60);
        VirtualMember again = world.restart(follower);
        List<Long> requested = new ArrayList<>();
        world.lost =
                message ->
                        message instanceof Message.FetchSnapshot fetch
                                && !requested.add(fetch.offset());
        awaitSum(again, 110);

        assertThat(requested).doesNotContain(0L);
        assertThat(leader.counter.snapshots).isEqualTo(1);
        assertThat(again.counter.indexes).hasSize(60);
        add(20);
        world.until(() -> leader.member.status().firstLogIndex() > 110);
    }

    @Test
    void releasesImageAndLogWhenTheFollowerIsGone() {
        VirtualMember leader = world.leader();
        VirtualMember follower = leaveBehind();
        stallAfterFirstChunk(follower);
        world.partitioned.add(follower.id);
        add(60);
        assertThat(leader.member.status().firstLogIndex()).isLessThanOrEqualTo(53);

        world.until(() -> leader.counter.openSnapshots == 0);
        add(20);
        world.until(() -> leader.member.status().firstLogIndex() > 110);
    }

    @Test
    void keepsNoMoreLogThanTheBound() {
        world =
                VirtualCluster.durable(
                        1,
                        3,
                        new SnapshotPolicy(16 << 10, 20, 3_600_000 * MS, 0, 0, 64 << 20, 50 * MS));
        VirtualMember follower = world.follower();
        world.partitioned.add(follower.id);
        add(50);
        world.lost = message -> message instanceof Message.SnapshotChunk;
        world.partitioned.clear();
        world.until(() -> world.leader().counter.snapshots == 1);
        add(100);

        assertThat(world.leader().member.status().firstLogIndex()).isGreaterThan(100);
        world.lost = _ -> false;
        awaitSum(follower, 150);
    }

    @Test
    void startsOverIfTheLeaderHasAnotherSnapshotOfTheSameIndex() {
        VirtualMember leader = world.leader();
        VirtualMember follower = leaveBehind();
        // A silent third member stays a source for ever, so the download never runs out of them.
        world.all().stream()
                .filter(one -> one != leader && one != follower)
                .forEach(one -> one.servingSnapshots = false);
        stallAfterFirstChunk(follower);
        world.partitioned.add(follower.id);
        world.until(() -> leader.counter.openSnapshots == 0);
        world.lost =
                message ->
                        message instanceof Message.SnapshotChunk chunk
                                && chunk.sizes().count() == 0;
        world.partitioned.clear();

        awaitSum(follower, 50);
        assertThat(leader.counter.snapshots).isEqualTo(2);
    }

    @Test
    void rebuildsALostMachineFromTheLeaderAndKeepsTheLog() {
        add(200);
        VirtualMember follower = world.follower();
        awaitSum(follower, 200);
        follower.storage.wipe();

        VirtualMember again = reconnect(world.restart(follower));
        assertThat(again.member.status().lastLogIndex()).isEqualTo(202);
        awaitSum(again, 200);
        assertThat(again.machine.restoredVersion).isPositive();
        world.until(() -> files(again, "snapshot-").isEmpty());
        awaitSum(world.restart(again), 200);
    }

    @Test
    void leaderWithAWholeLogStillSendsASnapshotToAMemberThatLostItsMachine() {
        world = VirtualCluster.durable(1, 3, SnapshotPolicy.DEFAULT);
        VirtualMember leader = world.leader();
        add(200);
        VirtualMember follower = world.follower();
        world.snapshots = OFTEN;
        VirtualMember compacting = world.restart(follower);
        awaitSum(compacting, 200);
        world.until(() -> compacting.member.status().firstLogIndex() > 100);
        compacting.storage.wipe();
        assertThat(leader.member.status().firstLogIndex()).isEqualTo(1);

        VirtualMember again = reconnect(world.restart(compacting));
        awaitSum(again, 200);
        assertThat(again.machine.restoredVersion).isPositive();
    }

    @Test
    void restartedLeaderWithAWholeLogRebuildsTheFollowerThatItNeedsForAQuorum() {
        world = VirtualCluster.durable(1, 3, SnapshotPolicy.DEFAULT);
        add(30);
        world.snapshots = OFTEN;
        VirtualMember follower = world.restart(world.follower());
        world.snapshots = SnapshotPolicy.DEFAULT;
        world.all().forEach(one -> awaitSum(one, 30));
        world.until(() -> follower.member.status().firstLogIndex() > 1);
        follower.storage.wipe();
        world.lost = message -> message instanceof Message.AppendEntries;
        List<VirtualMember> restarted =
                List.copyOf(world.all()).stream().map(world::restart).toList();
        world.until(() -> restarted.stream().anyMatch(DurableTransferTest::isLeader));
        restarted.stream()
                .filter(one -> !isLeader(one) && !one.id.equals(follower.id))
                .forEach(one -> world.partitioned.add(one.id));
        world.lost = _ -> false;

        awaitSum(world.get((int) follower.id.value()), 30);
        add(1);
    }

    private static boolean isLeader(VirtualMember one) {
        return one.member.status().role() == Standing.LEADER;
    }

    @Test
    void neverServesACheckpoint() {
        add(19);
        VirtualMember leader = world.leader();
        world.until(() -> leader.member.status().snapshotIndex() == 20);
        List<Message.SnapshotChunk> responses = new ArrayList<>();
        world.lost =
                message -> message instanceof Message.SnapshotChunk chunk && responses.add(chunk);
        long term = leader.member.status().currentTerm();
        Frame request = new Frame(1, new Message.FetchSnapshot(term, 20, term, -1), List.of());
        leader.member.receiver().receive(world.follower().id, List.of(request));

        world.until(() -> !responses.isEmpty());
        assertThat(responses.getFirst().sizes().count()).isZero();
    }

    @Test
    void handOversBackOffIfNoMemberCanReadItsImage() {
        world.all().forEach(one -> one.storage.unreadable = true);
        leaveBehind();
        long term = world.leader().member.status().currentTerm();
        world.run(60_000 * MS);

        // Each of two members hands over at once, 10 s later, and after 20 s more.
        assertThat(world.leader().member.status().currentTerm() - term).isBetween(2L, 6L);
    }

    @Test
    void leadershipReachesTheOnlyMemberThatCanReadItsImage() {
        world = VirtualCluster.durable(1, 5, OFTEN);
        VirtualMember leader = world.leader();
        VirtualMember follower = leaveBehind();
        VirtualMember intact =
                world.all().stream()
                        .filter(one -> one != leader && one != follower)
                        .toList()
                        .getLast();
        world.all().forEach(one -> one.storage.unreadable = one != intact);

        awaitSum(follower, 50);
    }

    @ParameterizedTest
    @ValueSource(strings = {"no image", "changing image", "damaged state"})
    void handsOverIfItHasNoSnapshotToSend(String cause) {
        VirtualMember leader = world.leader();
        VirtualMember follower = leaveBehind();
        leader.counter.supportsSnapshots = !cause.equals("no image");
        leader.storage.changesWhenRead = cause.equals("changing image");
        leader.storage.damaged = cause.equals("damaged state");
        world.run(5_000 * MS);

        awaitSum(follower, 50);
        assertThat(leader.isLeader()).isFalse();
    }

    @Test
    void preferredMemberWaitsForASlowSnapshot() {
        VirtualMember leader = world.leader();
        VirtualMember follower = leaveBehind();
        VirtualMember preferred =
                world.all().stream()
                        .filter(one -> one != leader && one != follower)
                        .findAny()
                        .orElseThrow();
        leader.servingSnapshots = false;
        world.priorities.put(preferred.id, 1);
        world.run(15_000 * MS);
        assertThat(leader.isLeader()).isTrue();

        leader.servingSnapshots = true;
        awaitSum(follower, 50);
        world.until(preferred::isLeader);
    }

    @Test
    void handsOverIfTheImageStaysUnreadable() {
        VirtualMember leader = world.leader();
        leader.storage.unreadable = true;
        VirtualMember follower = leaveBehind();

        awaitSum(follower, 50);
        assertThat(leader.fatal).isEmpty();
        assertThat(leader.isLeader()).isFalse();
        assertThat(leader.member.metrics().lastSnapshotFailure().orElseThrow())
                .hasMessage("table 7 is corrupt");
        assertThat(leader.counter.openSnapshots).isZero();
    }
}
