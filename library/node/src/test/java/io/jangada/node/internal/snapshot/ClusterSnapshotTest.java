package io.jangada.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Outcome;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.TransferOutcome;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Snapshot;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Snapshots, log compaction and snapshot transfer, tested on complete members. */
class ClusterSnapshotTest {
    private static final long MS = VirtualCluster.MILLISECOND;

    /** Takes a snapshot after every twentieth entry, and retains no log before it. */
    private static final SnapshotPolicy OFTEN =
            new SnapshotPolicy(1 << 20, 20, 3_600_000 * MS, 0, 0, 64 << 20, 50 * MS);

    private static final SnapshotPolicy AFTER_A_SECOND =
            new SnapshotPolicy(1 << 20, 1 << 20, 1_000 * MS, 0, 0, 64 << 20, 50 * MS);

    private final VirtualCluster world = new VirtualCluster(1, 3, OFTEN);

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            CompletableFuture<Outcome<Long>> result = world.leader().add(1);
            world.until(result::isDone);
            assertThat(result.join()).isInstanceOf(Outcome.Applied.class);
        }
    }

    @Test
    void membersTakeSnapshotsAndCompactLogs() {
        add(100);
        world.run(100 * MS);

        for (VirtualMember one : world.all()) {
            assertThat(one.member.status().snapshotIndex()).isGreaterThanOrEqualTo(100);
            assertThat(one.member.status().firstLogIndex()).isGreaterThanOrEqualTo(100);
            assertThat(one.fatal).isEmpty();
        }
    }

    @Test
    void restartsFromSnapshotAndRemainingLog() {
        add(50);
        VirtualMember follower = world.follower();
        VirtualMember again = world.restart(follower);
        world.until(() -> again.counter.sum == 50);

        assertThat(again.counter.indexes)
                .as("entries that are in the snapshot")
                .hasSizeLessThan(25);
        add(5);
        world.until(() -> again.counter.sum == 55);
    }

    @Test
    void farBehindFollowerGetsSnapshot() {
        VirtualMember follower = world.follower();
        world.partitioned.add(follower.id);
        add(100);
        world.partitioned.clear();
        world.until(() -> follower.counter.sum == 100);

        assertThat(follower.counter.indexes).hasSizeLessThan(30);
        assertThat(follower.member.status().snapshotIndex()).isPositive();
        add(1);
        world.until(() -> follower.counter.sum == 101);
        assertThat(follower.fatal).isEmpty();
    }

    /** Otherwise, as leader, it would offer the previous snapshot, whose file is deleted. */
    @Test
    void registersSnapshotThatArrivesAfterItsEntries() {
        VirtualMember leader = world.leader();
        VirtualMember follower = world.follower();
        follower.applying = false;
        add(100);
        world.until(() -> follower.member.status().commitIndex() >= 100);
        long before = follower.member.status().snapshotIndex();
        long index = leader.member.status().snapshotIndex();
        assertThat(index).isGreaterThan(before);
        Snapshot later =
                new Snapshot(index, leader.member.status().currentTerm(), leader.member.members());
        follower.member.context.snapshotWorker().download(leader.id, later, List.of(), 0);
        world.until(() -> follower.member.status().snapshotIndex() == index);

        follower.applying = true;
        world.until(() -> follower.counter.sum == 100);
        assertThat(follower.fatal).isEmpty();
    }

    @Test
    void resumesDownloadAfterRestart() {
        VirtualMember follower = world.follower();
        world.partitioned.add(follower.id);
        add(100);
        world.partitioned.clear();
        for (int i = 0; i < 20 && follower.counter.sum < 100; i++) {
            world.run(2 * MS);
            world.restart(world.get((int) follower.id.value()));
        }
        VirtualMember again = world.get((int) follower.id.value());
        world.until(() -> again.counter.sum == 100);

        assertThat(again.fatal).isEmpty();
    }

    @Test
    void wholeClusterRestartsFromSnapshots() {
        add(70);
        world.all().forEach(world::restart);
        add(1);

        world.until(() -> world.all().stream().allMatch(one -> one.counter.sum == 71));
    }

    @Test
    void proposalCoveredBySnapshotIsAppliedAtMostOnce() {
        VirtualMember follower = world.follower();
        CompletableFuture<Outcome<Long>> lost = follower.add(1000);
        world.run(10 * MS);
        world.partitioned.add(follower.id);
        add(100);
        world.partitioned.clear();
        world.until(lost::isDone);
        world.until(() -> follower.counter.sum >= 100);
        world.run(500 * MS);

        assertThat(follower.counter.sum).isIn(100L, 1100L);
        assertThat(world.leader().counter.sum).isEqualTo(follower.counter.sum);
    }

    @Test
    @DisplayName(
            "R18: a corrupt chunk is detected, and a new snapshot of the same entries is written")
    void replacesCorruptSnapshotFromStateMachine() {
        add(50);
        world.run(100 * MS);
        VirtualMember follower = world.follower();
        for (int time = 1; time <= 2; time++) {
            long count = time;
            corruptSnapshot(follower);
            world.until(() -> follower.member.stats().snapshotsDamaged() == count);
            world.run(3_000 * MS);
            assertThat(follower.member.status().snapshotIndex())
                    .as("the second replacement has the same index")
                    .isEqualTo(follower.member.status().lastApplied());
        }
        assertThat(follower.member.stats().snapshotsDamaged()).isEqualTo(2);
        VirtualMember again = world.restart(follower);
        world.until(() -> again.counter.sum == 50);

        assertThat(again.fatal).isEmpty();
    }

    @Test
    void handsOverIfItCannotReplaceTheCorruptSnapshotThatAFollowerNeeds() {
        VirtualMember leader = world.leader();
        VirtualMember follower = world.follower();
        world.partitioned.add(follower.id);
        add(103);
        var _ = world.await(leader.member.saveSnapshot()); // No peer has one of this index.
        corruptSnapshot(leader);
        leader.counter.onSnapshotStep =
                _ -> {
                    throw new IllegalStateException("on purpose");
                };
        world.partitioned.clear();
        world.until(() -> follower.counter.sum == 103);

        assertThat(leader.isLeader()).isFalse();
    }

    @Test
    void replacesSnapshotFoundCorruptWhileServingIt() {
        VirtualMember follower = world.follower();
        world.partitioned.add(follower.id);
        add(100);
        for (VirtualMember one : world.all()) {
            if (one != follower) {
                corruptSnapshot(one);
            }
        }
        world.partitioned.clear();
        world.until(() -> follower.counter.sum == 100);

        assertThat(follower.counter.indexes).hasSizeLessThan(30);
        assertThat(world.leader().fatal).isEmpty();
    }

    @Test
    @DisplayName(
            "R5: a member with a corrupt snapshot downloads another, and does not vote until then")
    void downloadsSnapshotWhenOwnIsCorruptAtRestart() {
        world.advertises = false;
        add(50);
        world.run(100 * MS);
        VirtualMember leader = world.leader();
        VirtualMember follower = world.follower();
        world.partitioned.add(leader.id);
        corruptSnapshot(follower);
        VirtualMember lost = world.restart(follower);
        world.run(10_000 * MS);
        assertThat(world.all()).noneMatch(one -> one != leader && one.isLeader());
        assertThat(lost.counter.sum).isZero();

        world.partitioned.clear();
        world.until(() -> lost.counter.sum == 50);
        assertThat(lost.member.stats().snapshotsRestored()).isOne();
        assertThat(lost.counter.indexes).as("the member keeps its log").isNotEmpty();
        world.partitioned.add(world.leader().id);
        add(1);
        world.until(() -> lost.counter.sum == 51);
        assertThat(lost.fatal).isEmpty();
    }

    @Test
    void downloadsSnapshotWhenOwnIsCorruptAndLogIsBehind() {
        add(50);
        VirtualMember follower = world.follower();
        world.partitioned.add(follower.id);
        add(100);
        corruptSnapshot(follower);
        VirtualMember lost = world.restart(follower);
        world.partitioned.clear();
        world.until(() -> lost.counter.sum == 150);
        VirtualMember again = world.restart(lost);
        world.until(() -> again.counter.sum == 150);

        assertThat(again.fatal).isEmpty();
    }

    /** Flips one bit of the newest snapshot. */
    private static void corruptSnapshot(VirtualMember member) {
        List<String> files =
                member.disk.list().stream().filter(file -> file.startsWith("snapshot-")).toList();
        member.disk.bytes(files.getLast())[3] ^= 1;
    }

    @Test
    void defersSnapshotUntilTermIsDurable() {
        VirtualCluster slow = new VirtualCluster(1, 3, AFTER_A_SECOND);
        VirtualMember follower = followerWithUnsavedTerm(slow);
        slow.run(3_000 * MS);

        assertThat(slow.leader().member.status().snapshotIndex()).isPositive();
        assertThat(follower.member.status().lastApplied()).isPositive();
        assertThat(follower.member.status().snapshotIndex()).isZero();
        assertThat(follower.counter.openSnapshots).as("it waits").isEqualTo(1);

        follower.voting = true;
        slow.run(100 * MS);
        assertThat(follower.member.status().snapshotIndex()).isPositive();
        assertThat(follower.counter.openSnapshots).isZero();
    }

    @Test
    void closesDeferredSnapshotOnClose() {
        VirtualCluster slow = new VirtualCluster(1, 3, AFTER_A_SECOND);
        VirtualMember follower = followerWithUnsavedTerm(slow);
        slow.run(3_000 * MS);
        assertThat(follower.counter.openSnapshots).isEqualTo(1);
        follower.member.close();

        assertThat(follower.counter.openSnapshots).isZero();
    }

    /**
     * Starts a new term under another leader, and returns a follower that cannot persist that term.
     */
    private static VirtualMember followerWithUnsavedTerm(VirtualCluster world) {
        VirtualMember leader = world.leader();
        VirtualMember follower = world.follower();
        VirtualMember next =
                world.all().stream()
                        .filter(one -> one != follower && one != leader)
                        .findAny()
                        .orElseThrow();
        follower.voting = false;
        CompletableFuture<TransferOutcome> done = leader.member.transferLeadership(next.id);
        world.until(() -> done.isDone() && next.isLeader());
        return follower;
    }
}
