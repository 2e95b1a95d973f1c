package io.jangada.node.internal.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Outcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.internal.progress.DiskStage;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Members whose disk is slow or stuck, on virtual time. */
@Tag("long")
class SlowDiskTest {
    private static final long ELECTION = 150 * VirtualCluster.MILLISECOND;
    private static final long SECOND = 1_000 * VirtualCluster.MILLISECOND;
    private static final long STUCK = 3_600_000 * VirtualCluster.MILLISECOND;

    @Test
    void slowLeaderTransfersWithinThreeElectionTimeouts() {
        for (int seed = 1; seed <= 10; seed++) {
            VirtualCluster world = new VirtualCluster(seed, 3);
            VirtualMember slow = world.leader();
            assertWriteSucceeds(world, slow);
            long term = slow.member.status().currentTerm();
            slow.disk.writeNanos = 3 * ELECTION / 4;
            keepBusy(world, slow, 3 * ELECTION);

            assertThat(slow.isLeader()).isFalse();
            VirtualMember next = world.leader();
            assertThat(next.member.status().currentTerm())
                    .as("no failed election")
                    .isEqualTo(term + 1);
            keepBusy(world, slow, 20 * ELECTION);
            assertThat(world.leader()).as("leadership does not return").isSameAs(next);
        }
    }

    @Test
    void stuckLeaderStepsDownWhenTransferFails() {
        for (int seed = 1; seed <= 10; seed++) {
            VirtualCluster world = new VirtualCluster(seed, 3);
            VirtualMember stuck = world.leader();
            assertWriteSucceeds(world, stuck);
            world.loseTransfers = true;
            stuck.disk.writeNanos = STUCK;
            CompletableFuture<Outcome<Long>> first = stuck.add(1);
            world.run(2 * ELECTION - 20 * VirtualCluster.MILLISECOND);
            assertThat(stuck.isLeader()).as("not before two election timeouts").isTrue();
            world.run(ELECTION);
            assertThat(stuck.isLeader()).isFalse();

            VirtualMember next = world.leader();
            assertThat(next).isNotSameAs(stuck);
            world.until(first::isDone);
            assertWriteSucceeds(world, stuck);
            stuck.disk.writeNanos = 0;
            world.until(() -> stuck.counter.indexes.equals(next.counter.indexes));
            assertThat(stuck.fatal).isEmpty();
        }
    }

    @Test
    void leaderWhoseHandshakesHangTransfersUntilTheyEnd() {
        VirtualCluster world = new VirtualCluster(3, 3);
        VirtualMember stuck = world.leader();
        world.priorities.put(stuck.id, 1);
        Runnable hello = stuck.guard.backlog().track(() -> {});
        world.run(6 * SECOND);
        assertThat(stuck.isLeader()).as("not before seven seconds").isTrue();
        world.run(2 * SECOND);
        assertThat(stuck.isLeader()).isFalse();

        long term = world.leader().member.status().currentTerm();
        world.run(25 * SECOND);
        assertThat(stuck.member.status().currentTerm()).as("no transfer back").isEqualTo(term);

        hello.run();
        world.until(stuck::isLeader);
    }

    @Test
    void leaderStaysWhileItsHandshakesAdvance() {
        VirtualCluster world = new VirtualCluster(3, 3);
        VirtualMember leader = world.leader();
        Runnable first = leader.guard.backlog().track(() -> {});
        Runnable second = leader.guard.backlog().track(() -> {});
        world.run(5 * SECOND);
        first.run();
        world.run(5 * SECOND);
        second.run();
        world.run(10 * SECOND);

        assertThat(leader.isLeader()).isTrue();
        assertThat(leader.member.stats().leaderChanges()).isOne();
    }

    @Test
    void backsOffAfterFailedTransfers() {
        VirtualCluster world = new VirtualCluster(3, 3);
        VirtualMember slow = world.leader();
        assertWriteSucceeds(world, slow);
        world.loseTransfers = true;
        slow.disk.writeNanos = 3 * ELECTION / 4;
        keepBusy(world, slow, 5 * ELECTION);
        assertThat(world.lostTransfers).isPositive();
        int before = world.lostTransfers;
        keepBusy(world, slow, 50 * ELECTION);
        assertThat(world.lostTransfers).isEqualTo(before);
        assertThat(slow.isLeader()).isTrue();
    }

    @Test
    void leaderStaysWhenAllDisksAreSlow() {
        for (long writeNanos : new long[] {3 * ELECTION / 4, 5 * ELECTION / 2}) {
            VirtualCluster world = new VirtualCluster(3, 3);
            VirtualMember leader = world.leader();
            assertWriteSucceeds(world, leader);
            world.all().forEach(each -> each.disk.writeNanos = writeNanos);
            keepBusy(world, leader, 100 * ELECTION);

            assertThat(leader.isLeader()).isTrue();
            assertThat(leader.member.stats().leaderChanges()).isOne();
            assertWriteSucceeds(world, leader);
        }
    }

    @Test
    void leaderStaysWhenQuorumNeedsItsDisk() {
        VirtualCluster world = new VirtualCluster(3, 3);
        VirtualMember stuck = world.leader();
        assertWriteSucceeds(world, stuck);
        world.partitioned.add(world.follower().id);
        stuck.disk.writeNanos = STUCK;
        keepBusy(world, stuck, 10 * ELECTION);

        assertThat(stuck.isLeader()).isTrue();
    }

    /** The entries that it applies are durable on a majority of the other members. */
    @Test
    void followerWithStuckDiskServesClients() {
        VirtualCluster world = new VirtualCluster(3, 3);
        VirtualMember stuck = world.follower();
        assertWriteSucceeds(world, stuck);
        stuck.disk.writeNanos = STUCK;
        for (int i = 0; i < 500; i++) {
            CompletableFuture<Outcome<Long>> result = stuck.add(1);
            world.run(ELECTION / 2);
            assertThat(result).as("command %d", i).isCompleted();
            assertThat(result.join()).isInstanceOf(Outcome.Applied.class);
        }
    }

    @Test
    void rejectsRequestsAsBehindWhileTermIsNotDurable() {
        VirtualCluster world = new VirtualCluster(3, 3);
        VirtualMember stuck = world.leader();
        assertWriteSucceeds(world, stuck);
        stuck.disk.writeNanos = STUCK;
        var _ = stuck.add(1);
        world.until(() -> !stuck.isLeader());
        CompletableFuture<ReadOutcome> pendingRead = stuck.member.read(ReadMode.READ_INDEX);
        world.run(ELECTION / 2);
        assertThat(pendingRead).isNotDone();
        keepBusy(world, stuck, 2 * ELECTION);

        ReadOutcome behind = new ReadOutcome.Refused(Reason.BEHIND);
        assertThat(pendingRead).isCompletedWithValue(behind);
        assertThat(stuck.member.read(ReadMode.READ_INDEX)).isCompletedWithValue(behind);
        assertThat(stuck.add(1)).isCompletedWithValue(new Outcome.Refused<>(Reason.BEHIND));

        stuck.disk.writeNanos = 0;
        world.run(2 * ELECTION);
        CompletableFuture<Outcome<Long>> result = stuck.add(1);
        world.until(result::isDone);
        assertThat(result.join()).isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void slowFollowerLetsOthersCampaignFirst() {
        for (int seed = 1; seed <= 20; seed++) {
            VirtualCluster world = new VirtualCluster(seed, 5);
            VirtualMember leader = world.leader();
            assertWriteSucceeds(world, leader);
            VirtualMember slow = world.follower();
            slow.disk.writeNanos = 3 * ELECTION / 4;
            keepBusy(world, leader, 5 * ELECTION);
            world.partitioned.add(leader.id);
            boolean[] campaigned = {false};
            world.until(() -> {
                Standing standing = slow.member.status().role();
                campaigned[0] |= standing != Standing.FOLLOWER;
                return world.all().stream().anyMatch(each -> each != leader && each.isLeader());
            });

            assertThat(campaigned[0]).as("seed %d", seed).isFalse();
        }
    }

    @Test
    void electsLeaderWhenAllDisksAreSlow() {
        VirtualCluster world = new VirtualCluster(3, 3);
        VirtualMember leader = world.leader();
        assertWriteSucceeds(world, leader);
        world.all().forEach(each -> each.disk.writeNanos = 3 * ELECTION / 4);
        keepBusy(world, leader, 5 * ELECTION);
        world.partitioned.add(leader.id);
        VirtualMember next = world.leader();
        CompletableFuture<Outcome<Long>> result = next.add(1);
        world.until(result::isDone);

        assertThat(result.join()).isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void extendsElectionTimeoutForFourTimeoutsAfterSlowWrite() {
        List<Long> draws = new ArrayList<>();
        DiskStage disk =
                new DiskStage(
                        (min, max) -> {
                            assertThat(max - min).isEqualTo(100);
                            return min;
                        },
                        100);
        for (long moment : new long[] {-1_000, -999, -600, -599}) {
            disk.update(moment, moment == -999 ? 50 : 49, status(Standing.FOLLOWER, 0));
            draws.add(disk.draw(100, 200));
        }
        assertThat(draws).containsExactly(100L, 300L, 300L, 100L);
    }

    @Test
    void doesNotExtendLeadersTimeoutUntilItMustStepDown() {
        DiskStage disk = new DiskStage((min, _) -> min, 100);
        disk.update(-199, 0, status(Standing.LEADER, 0));
        disk.update(0, 199, status(Standing.LEADER, 1));
        assertThat(disk.shouldTransfer()).isTrue();
        assertThat(disk.shouldStepDown()).isFalse();
        assertThat(disk.draw(100, 200)).isEqualTo(100);
        disk.update(1, 200, status(Standing.LEADER, 1));
        assertThat(disk.shouldStepDown()).isTrue();
        assertThat(disk.draw(100, 200)).isEqualTo(300);
        disk.update(2, 201, status(Standing.FOLLOWER, 1));
        assertThat(disk.shouldStepDown()).isFalse();
    }

    private static Status status(Standing standing, long commitIndex) {
        return new Status(new ServerId(1), standing, 1, null, 1, 0, 1, 0, commitIndex, 0);
    }

    /** Keeps proposing for the given time, at a member other than {@code one}. */
    private static void keepBusy(VirtualCluster world, VirtualMember one, long nanos) {
        for (long past = 0; past < nanos; past += 10 * VirtualCluster.MILLISECOND) {
            var _ = other(world, one).add(1);
            world.run(10 * VirtualCluster.MILLISECOND);
        }
    }

    private static VirtualMember other(VirtualCluster world, VirtualMember one) {
        return world.all().stream()
                .filter(each -> each != one && !world.partitioned.contains(each.id))
                .findFirst()
                .orElseThrow();
    }

    private static void assertWriteSucceeds(VirtualCluster world, VirtualMember one) {
        CompletableFuture<Outcome<Long>> result = other(world, one).add(1);
        world.until(result::isDone);
        assertThat(result.join()).isInstanceOf(Outcome.Applied.class);
    }
}
