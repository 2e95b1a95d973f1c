package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.budget.HostBudget;
import io.jangada.node.internal.budget.MemberBudget;
import io.jangada.node.internal.budget.TimerLoad;
import io.jangada.node.internal.member.Member;
import io.jangada.node.internal.wal.Lane;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.ScrubPolicy;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Members that are charged to the budget of a host. */
final class HostedMemberTest {
    private static final long SECOND = 1_000_000_000;
    private static final long POOL_BYTES = 256 << 10;
    private static final long BYTES_PER_SECOND = 32 << 10;
    private static final Bytes ADD_ONE = Bytes.utf8("0".repeat(10_000) + "1");
    private static final long SHARE_BYTES_MAX = POOL_BYTES / 2 + 2L * ADD_ONE.size();
    private static final int COMMANDS = 40;

    private final VirtualCluster cluster = new VirtualCluster(1, 3);

    @BeforeEach
    void restartOnHosts() {
        cluster.inOrder = true;
        cluster.limits = new Limits(256 << 10, 16 << 10, 1 << 17, 8 << 20, 1 << 16, 8 << 20, 64);
        for (VirtualMember each : cluster.all()) {
            cluster.budgets.put(
                    each.id,
                    new HostBudget(
                            4 * POOL_BYTES + HostBudget.MEMBER_BYTES,
                            BYTES_PER_SECOND,
                            BYTES_PER_SECOND));
            cluster.restart(each);
        }
        cluster.await(cluster.leader().add(0));
    }

    private void write() {
        for (int i = 0; i < COMMANDS; i++) {
            cluster.await(cluster.leader().member.propose(ADD_ONE));
        }
    }

    private void expectAppliedAndAllReturned(long sum) {
        cluster.until(() -> cluster.all().stream().allMatch(each -> each.counter.sum == sum));
        cluster.run(SECOND / 10);
        assertThat(cluster.budgets.values())
                .extracting(HostBudget::freeBytes)
                .containsOnly(4 * POOL_BYTES);
    }

    @Test
    void refusesProposalsBeyondItsShare() {
        VirtualMember leader = cluster.leader();
        int accepted = 0;
        while (!leader.add(1).isDone()) {
            accepted++;
        }

        assertThat(accepted).isBetween(400, 600);
        assertThat(leader.add(1)).isCompletedWithValue(new Outcome.Refused<>(Reason.BUSY));
        expectAppliedAndAllReturned(accepted);
    }

    @Test
    void stuckStateMachineHoldsOnlyItsShare() {
        VirtualMember follower = cluster.follower();
        follower.applying = false;
        write();

        assertThat(follower.member.queueDepths().applyBytes()).isBetween(1L, SHARE_BYTES_MAX);
        assertThat(follower.member.queueDepths().recentBytes()).isBetween(1L, SHARE_BYTES_MAX);
        follower.applying = true;
        expectAppliedAndAllReturned(COMMANDS);
    }

    @Test
    void stalledLogOfAFollowerHoldsOnlyItsShare() {
        VirtualMember follower = cluster.follower();
        follower.writing = false;
        write();
        cluster.run(SECOND / 10);

        assertThat(follower.member.context.wal().queuedBytes()).isBetween(1L, SHARE_BYTES_MAX);
        follower.writing = true;
        expectAppliedAndAllReturned(COMMANDS);
    }

    @Test
    void stalledLogOfALeaderHoldsOnlyItsShare() {
        VirtualMember leader = cluster.leader();
        leader.writing = false;
        for (int i = 0; i < 20; i++) {
            assertThat(leader.member.propose(ADD_ONE)).isNotDone();
            cluster.run(3 * VirtualCluster.MILLISECOND);
        }

        assertThat(leader.member.context.wal().queuedBytes()).isBetween(1L, SHARE_BYTES_MAX);
        leader.writing = true;
        expectAppliedAndAllReturned(20);
    }

    @Test
    void idleLeaderCachesNothingForAnAbsentFollower() {
        cluster.partitioned.add(cluster.follower().id);
        cluster.await(cluster.leader().add(1));
        cluster.run(SECOND / 10);

        assertThat(cluster.leader().member.queueDepths().recentBytes()).isZero();
    }

    @Test
    void closingReturnsEverything() {
        write();
        cluster.all().forEach(each -> each.member.close());

        assertThat(cluster.budgets.values())
                .extracting(HostBudget::freeBytes)
                .containsOnly(4 * POOL_BYTES + HostBudget.MEMBER_BYTES);
    }

    @Test
    void snapshotWaitsForTheRateOfTheHost() {
        var saved = cluster.leader().member.saveSnapshot();
        cluster.run(SECOND / 2);

        assertThat(saved).isNotDone();
        assertThat(cluster.await(saved)).isInstanceOf(SaveSnapshotOutcome.Saved.class);
    }

    @Test
    void scrubWaitsForTheRateOfTheHost() {
        Member<Long> member = cluster.leader().member;
        member.setScrubPolicy(new ScrubPolicy(Duration.ofMillis(1), 1 << 30));
        cluster.run(SECOND / 2);

        assertThat(member.context.wal().scrubber().bytesRead()).isZero();
        cluster.until(() -> member.context.wal().scrubber().passes() > 0);
    }

    @Test
    void storageOfAnIdleMemberSleepsUntilTheNextScrub() {
        Member<Long> member = cluster.leader().member;
        member.setScrubPolicy(ScrubPolicy.DEFAULT);
        cluster.await(member.saveSnapshot());
        cluster.run(6 * SECOND);

        assertThat(member.snapshotWorker().patience(Long.MAX_VALUE))
                .isBetween(500 * SECOND, 600 * SECOND);
        for (Lane lane : Lane.values()) {
            assertThat(member.disk(lane).patience(Long.MAX_VALUE)).isGreaterThan(500 * SECOND);
        }
    }

    @Test
    void keepsAnEntryCachedWhileItsCommitIsLate() {
        VirtualMember leader = cluster.leader();
        cluster.all().forEach(each -> each.writing = each.isLeader());
        var proposed = leader.add(1);
        cluster.run(40 * VirtualCluster.MILLISECOND);

        assertThat(proposed).isNotDone();
        assertThat(leader.member.queueDepths().recentBytes()).isPositive();
    }

    @Test
    void batchFromTheCacheExceedsTheApplyLimitByAtMostOneCommand() {
        cluster.applyBytesMax = 15_000;
        VirtualMember follower = cluster.restart(cluster.follower());
        cluster.run(SECOND);
        follower.applying = false;
        for (int i = 0; i < 8; i++) {
            assertThat(cluster.leader().member.propose(ADD_ONE)).isNotDone();
        }
        cluster.run(SECOND);
        assertThat(follower.member.queueDepths().applyBytes())
                .isBetween(15_000L, 15_000L + ADD_ONE.size());
        follower.applying = true;
        expectAppliedAndAllReturned(8);
    }

    private MemberBudget newNeighbor(VirtualMember member) {
        return new MemberBudget(cluster.budgets.get(member.id));
    }

    @Test
    void stuckMemberGivesUpProposalsOnlyWhenOthersNeedTheMemory() {
        VirtualMember stuck = cluster.follower();
        stuck.applying = false;
        var proposed = Stream.generate(() -> stuck.member.propose(ADD_ONE)).limit(10).toList();
        cluster.run(2 * stuck.member.context.electionTimeoutNanos());
        assertThat(proposed).noneMatch(CompletableFuture::isDone);

        newNeighbor(stuck).proposals.charge(POOL_BYTES * 5 / 8);
        cluster.run(SECOND / 20);
        assertThat(newNeighbor(stuck).proposals.roomBytes()).isGreaterThanOrEqualTo(POOL_BYTES / 8);
        assertThat(proposed.getFirst())
                .isCompletedWithValue(new Outcome.Refused<>(Reason.TIMED_OUT));
        assertThat(proposed.getLast()).isNotDone();

        stuck.applying = true;
        cluster.run(SECOND);
        newNeighbor(stuck).proposals.charge(POOL_BYTES / 4);
        cluster.await(stuck.member.propose(ADD_ONE));
        assertThat(stuck.counter.sum).isEqualTo(11);
    }

    @Test
    void stuckMemberEmptiesItsCacheWhenOthersNeedTheMemory() {
        VirtualMember stuck = cluster.follower();
        stuck.applying = false;
        write();
        cluster.run(2 * stuck.member.context.electionTimeoutNanos());
        write();
        assertThat(stuck.member.queueDepths().recentBytes()).isGreaterThan(POOL_BYTES / 4);

        newNeighbor(stuck).cached.charge(POOL_BYTES / 2);
        cluster.run(3 * stuck.member.context.config().tick());
        assertThat(newNeighbor(stuck).cached.roomBytes()).isGreaterThanOrEqualTo(POOL_BYTES / 8);
    }

    @Test
    void largeCommandInAStuckMachineTakesOnlyTheApplyLimitFromThePool() {
        cluster.applyBytesMax = 1000;
        VirtualMember stuck = cluster.restart(cluster.follower());
        cluster.run(SECOND);
        stuck.applying = false;
        write();
        assertThat(newNeighbor(stuck).unapplied.roomBytes()).isEqualTo((POOL_BYTES - 1000) / 2);
        stuck.applying = true;
        expectAppliedAndAllReturned(COMMANDS);
    }

    @Test
    void unsentProposalThatAStuckMemberGivesUpIsRefusedAsBusy() {
        VirtualMember leader = cluster.leader();
        cluster.all().forEach(each -> each.applying = false);
        assertThat(leader.add(1)).isNotDone();
        cluster.run(2 * leader.member.context.electionTimeoutNanos());
        leader.writing = false;
        newNeighbor(leader).unwritten.charge(POOL_BYTES);
        var sent = leader.member.propose(ADD_ONE);
        cluster.run(3 * VirtualCluster.MILLISECOND);
        var unsent = leader.member.propose(ADD_ONE);
        assertThat(unsent).isNotDone();

        newNeighbor(leader).proposals.charge(POOL_BYTES);
        assertThat(cluster.await(sent)).isEqualTo(new Outcome.Refused<>(Reason.TIMED_OUT));
        assertThat(cluster.await(unsent)).isEqualTo(new Outcome.Refused<>(Reason.BUSY));
    }

    @Test
    void refusesProposalsWhileTooManyMembersWaitForATurn() {
        cluster.budgets
                .values()
                .forEach(host -> host.timers.observeQueue(TimerLoad.WAITING_MEMBERS_MAX + 1));
        assertThat(cluster.leader().add(1))
                .isCompletedWithValue(new Outcome.Refused<>(Reason.BUSY));

        cluster.budgets
                .values()
                .forEach(host -> host.timers.observeQueue(TimerLoad.WAITING_MEMBERS_MAX));
        assertThat(cluster.await(cluster.leader().add(1))).isInstanceOf(Outcome.Applied.class);
    }
}
