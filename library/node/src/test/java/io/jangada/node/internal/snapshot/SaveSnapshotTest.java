package io.jangada.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.node.SaveSnapshotOutcome;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Status;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Snapshots on request, on virtual time. */
class SaveSnapshotTest {
    private static final long MS = VirtualCluster.MILLISECOND;

    /** Takes no snapshot by itself, keeps no log, and needs over 100 ms for a snapshot. */
    private static final SnapshotPolicy SLOW =
            new SnapshotPolicy(1 << 30, 1 << 30, 3_600_000 * MS, 0, 0, 8 << 20, 50 * MS);

    private final VirtualCluster world = new VirtualCluster(1, 3, SLOW);
    private final VirtualMember leader = world.leader();

    private long add() {
        return ((Outcome.Applied<Long>) world.await(leader.add(1))).index();
    }

    private SaveSnapshotOutcome save(VirtualMember at) {
        return world.await(at.member.saveSnapshot());
    }

    private static SaveSnapshotOutcome refused(Reason why) {
        return new SaveSnapshotOutcome.Refused(why);
    }

    private static void corruptSnapshot(VirtualMember member) {
        List<String> files =
                member.disk.list().stream().filter(file -> file.startsWith("snapshot-")).toList();
        member.disk.bytes(files.getLast())[3] ^= 1;
    }

    @Test
    void completesWhenTheSnapshotIsDurableAndTheLogIsCompacted() {
        add();
        long index = add();
        CompletableFuture<SaveSnapshotOutcome> saved = leader.member.saveSnapshot();
        Status then = world.await(saved.thenApply(_ -> leader.member.status()));

        assertThat(saved).isCompletedWithValue(new SaveSnapshotOutcome.Saved(index));
        assertThat(then.snapshotIndex()).isEqualTo(index);
        assertThat(then.firstLogIndex()).isEqualTo(index + 1);
        VirtualMember again = world.restart(leader);
        world.until(() -> again.counter.sum == 2);
        assertThat(again.counter.indexes).as("replayed commands").isEmpty();
    }

    @Test
    void writesNothingIfNothingIsNew() {
        assertThat(save(world.join(4))).isEqualTo(new SaveSnapshotOutcome.UpToDate(0));
        long index = add();
        save(leader);
        int captures = leader.counter.snapshots;

        assertThat(save(leader)).isEqualTo(new SaveSnapshotOutcome.UpToDate(index));
        assertThat(leader.counter.snapshots).isEqualTo(captures);
    }

    @Test
    void sharesARunningSnapshotUnlessItIsTooOld() {
        long first = add();
        CompletableFuture<SaveSnapshotOutcome> running = leader.member.saveSnapshot();
        world.run(10 * MS);
        CompletableFuture<SaveSnapshotOutcome> sharing = leader.member.saveSnapshot();
        long second = add();
        assertThat(running).isNotDone();

        assertThat(save(leader)).isEqualTo(new SaveSnapshotOutcome.Saved(second));
        assertThat(running).isCompletedWithValue(new SaveSnapshotOutcome.Saved(first));
        assertThat(sharing).isCompletedWithValue(new SaveSnapshotOutcome.Saved(first));
        assertThat(leader.counter.snapshots).isEqualTo(2);
        assertThat(leader.counter.openSnapshots).isZero();
    }

    @Test
    void waitsForADownloadThatContainsItsIndex() {
        VirtualMember follower = world.follower();
        world.await(follower.add(1));
        world.partitioned.add(follower.id);
        long index = add();
        save(leader);
        world.partitioned.clear();
        world.until(() -> follower.member.stats().snapshotExpected() > 0);
        world.partitioned.add(follower.id);
        CompletableFuture<SaveSnapshotOutcome> saved = follower.member.saveSnapshot();
        world.run(2_500 * MS);
        assertThat(saved).isNotDone();
        assertThat(follower.counter.snapshots).as("captures during the download").isOne();

        world.partitioned.clear();
        assertThat(world.await(saved)).isEqualTo(new SaveSnapshotOutcome.Saved(index));
        assertThat(follower.counter.openSnapshots).isZero();
    }

    @Test
    void refusesBeforeAJoiningMemberHasAppliedItsFirstConfiguration() {
        long index = add();
        world.run(10 * MS);
        world.all().forEach(each -> each.writing = each == leader);
        VirtualMember joiner = world.join(4);
        var _ =
                leader.member.changeMembers(
                        world.members(), world.members().withLearner(joiner.id));
        world.await(joiner.member.awaitApplied(index));

        assertThat(save(joiner)).isEqualTo(refused(Reason.BEHIND));
    }

    @Test
    void reportsStateMachineWithoutSnapshots() {
        leader.counter.supportsSnapshots = false;
        add();
        assertThat(save(leader)).isEqualTo(new SaveSnapshotOutcome.Unsupported());
        assertThat(save(leader)).isEqualTo(new SaveSnapshotOutcome.Unsupported());
    }

    @Test
    void reportsFullDiskAndSucceedsOnceThereIsSpace() {
        long index = add();
        leader.disk.full = true;
        assertThat(save(leader)).isEqualTo(refused(Reason.NO_SPACE));
        assertThat(leader.counter.openSnapshots).isZero();

        leader.disk.full = false;
        assertThat(save(leader)).isEqualTo(new SaveSnapshotOutcome.Saved(index));
    }

    @Test
    void reportsDiskThatFillsDuringTheWrite() {
        add();
        leader.disk.onFsync = () -> leader.disk.full = true;
        assertThat(save(leader)).isEqualTo(refused(Reason.NO_SPACE));
        assertThat(leader.fatal).isEmpty();
    }

    @Test
    void doesNotCountACorruptSnapshotAsUpToDate() {
        long index = add();
        save(leader);
        corruptSnapshot(leader);
        world.until(() -> leader.member.stats().snapshotsDamaged() == 1);

        assertThat(save(leader)).isEqualTo(new SaveSnapshotOutcome.Saved(index));
    }

    @Test
    void doesNotCountALostSnapshotAsUpToDate() {
        VirtualMember follower = world.follower();
        for (int i = 0; i < 200; i++) { // Several segments, so that the first is deleted.
            add();
        }
        save(follower);
        world.run(1_000 * MS);
        corruptSnapshot(follower);
        world.partitioned.add(follower.id);

        assertThat(save(world.restart(follower))).isEqualTo(refused(Reason.BEHIND));
    }

    @Test
    void writeContinuesAfterTheTimeout() {
        long index = add();
        assertThat(world.await(leader.member.saveSnapshot(Duration.ofMillis(20))))
                .isEqualTo(refused(Reason.TIMED_OUT));
        world.until(() -> leader.member.status().snapshotIndex() == index);
    }

    @Test
    void isBoundedAndFailsWhenTheMemberStops() {
        add();
        List<CompletableFuture<SaveSnapshotOutcome>> pending = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            pending.add(leader.member.saveSnapshot());
        }
        assertThat(leader.member.saveSnapshot()).isCompletedWithValue(refused(Reason.BUSY));
        world.run(10 * MS);
        leader.member.close();

        assertThat(pending)
                .extracting(each -> each.getNow(null))
                .containsOnly(refused(Reason.STOPPED));
        assertThat(leader.member.saveSnapshot()).isCompletedWithValue(refused(Reason.STOPPED));
        assertThat(leader.counter.openSnapshots).isZero();
    }
}
