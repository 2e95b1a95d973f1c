package io.jangada.node.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.node.TransferOutcome;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Leadership transfers, on request and by priority. */
@Tag("long")
class LeadershipTransferTest {
    private static final long MS = VirtualCluster.MILLISECOND;
    private static final long SECOND = 1_000 * MS;

    private final VirtualCluster world = new VirtualCluster(1, 3);

    private TransferOutcome transfer(VirtualMember from, @Nullable ServerId to) {
        CompletableFuture<TransferOutcome> done = from.member.transferLeadership(to);
        world.until(done::isDone);
        return done.join();
    }

    private VirtualMember other(VirtualMember... than) {
        return world.all().stream()
                .filter(one -> !List.of(than).contains(one))
                .findFirst()
                .orElseThrow();
    }

    private void add(VirtualMember at) {
        CompletableFuture<Outcome<Long>> result = at.add(1);
        world.until(result::isDone);
    }

    /** Adds a fourth member as a learner with the highest priority. */
    private VirtualMember addLearner() {
        VirtualMember learner = world.join(4);
        world.priorities.put(learner.id, 9);
        Members before = world.leader().member.members();
        Members next =
                new Members(
                        before.voters(),
                        new TreeSet<>(),
                        new TreeSet<>(List.of(learner.id)),
                        new TreeSet<>(),
                        Bytes.EMPTY);
        add(world.leader());
        CompletableFuture<ChangeOutcome> done = world.leader().member.changeMembers(before, next);
        world.until(done::isDone);
        assertThat(done.join()).isEqualTo(new ChangeOutcome.Changed());
        world.until(() -> learner.member.members().equals(next));
        world.run(200 * MS);
        return learner;
    }

    @Test
    void transfersToNamedTarget() {
        VirtualMember leader = world.leader();
        VirtualMember target = other(leader, other(leader));
        assertThat(transfer(leader, target.id))
                .isEqualTo(new TransferOutcome.Transferred(target.id));
        world.until(target::isLeader);
        add(leader);
    }

    @Test
    void statusShowsNewLeaderWhenFutureCompletes() {
        VirtualMember leader = world.leader();
        VirtualMember target = other(leader);
        CompletableFuture<@Nullable ServerId> seen =
                leader.member
                        .transferLeadership(target.id)
                        .thenApply(_ -> leader.member.status().leader());
        world.until(seen::isDone);
        assertThat(seen.join()).isEqualTo(target.id);
    }

    @Test
    void rejectsInvalidTransfers() {
        VirtualMember learner = addLearner();
        VirtualMember leader = world.leader();
        assertThat(transfer(other(leader, learner), leader.id))
                .isEqualTo(new TransferOutcome.Refused(Refusal.NOT_LEADER));
        assertThat(transfer(other(leader, learner), null))
                .isEqualTo(new TransferOutcome.Refused(Refusal.NOT_LEADER));
        for (ServerId bad : List.of(leader.id, learner.id, new ServerId(9))) {
            assertThat(transfer(leader, bad))
                    .isEqualTo(new TransferOutcome.Refused(Refusal.BAD_TRANSFEREE));
        }
        assertThat(leader.isLeader()).isTrue();
    }

    @Test
    void allowsOneTransferAtATimeAndTimesOut() {
        VirtualMember leader = world.leader();
        VirtualMember target = other(leader);
        world.loseTransfers = true;
        CompletableFuture<TransferOutcome> first = leader.member.transferLeadership(target.id);
        assertThat(transfer(leader, target.id))
                .isEqualTo(new TransferOutcome.Refused(Refusal.TRANSFERRING));
        world.until(first::isDone);
        assertThat(first.join()).isEqualTo(new TransferOutcome.Failed(Reason.TIMED_OUT));
        add(leader);
        assertThat(leader.isLeader()).isTrue();
    }

    @Test
    void neverTransfersToLearner() {
        VirtualMember learner = addLearner();
        VirtualMember leader = world.leader();
        assertThat(transfer(leader, null))
                .isInstanceOfSatisfying(
                        TransferOutcome.Transferred.class,
                        done -> assertThat(done.leader()).isNotIn(leader.id, learner.id));
        VirtualMember next = world.leader();
        world.run(30 * SECOND);
        assertThat(next.isLeader()).isTrue();
    }

    @Test
    void rejectsTransferWhenNoVoterResponds() {
        VirtualMember leader = world.leader();
        world.partitioned.addAll(world.members().voters());
        world.run(160 * MS);
        CompletableFuture<TransferOutcome> done = leader.member.transferLeadership(null);
        world.run(10 * MS);
        assertThat(done).isCompletedWithValueMatching(TransferOutcome.Refused.class::isInstance);
    }

    @Test
    void prefersHighestPriorityAmongEqualLogs() {
        VirtualMember leader = world.leader();
        VirtualMember last = other(leader, other(leader));
        world.priorities.put(leader.id, 9);
        world.priorities.put(last.id, 1);
        add(leader);
        world.run(200 * MS);
        assertThat(transfer(leader, null)).isEqualTo(new TransferOutcome.Transferred(last.id));
    }

    /** A transfer attempt would stall writes, so steady writes show that there was none. */
    private void assertWritesNeverStall(VirtualMember leader, long nanos) {
        for (long until = world.now() + nanos; world.now() < until; world.run(20 * MS)) {
            long start = world.now();
            add(leader);
            assertThat(world.now() - start).isLessThan(60 * MS);
        }
        assertThat(leader.isLeader()).isTrue();
    }

    @Test
    void newLeaderWaitsBeforePriorityTransfer() {
        VirtualMember first = world.leader();
        VirtualMember next = other(first);
        world.run(20 * SECOND);
        transfer(first, next.id);
        VirtualMember best = other(first, next);
        world.priorities.put(best.id, 1);
        world.run(9 * SECOND);
        assertThat(next.isLeader()).isTrue();
        world.run(2 * SECOND);
        assertThat(best.isLeader()).isTrue();
    }

    @Test
    void skipsUnresponsivePreferredMember() {
        VirtualMember first = world.leader();
        VirtualMember best = other(first);
        world.priorities.put(best.id, 1);
        world.partitioned.add(best.id);
        assertWritesNeverStall(first, 30 * SECOND);
    }

    @Test
    void movesLeadershipToHighestPriority() {
        VirtualMember first = world.leader();
        VirtualMember better = other(first);
        VirtualMember best = other(first, better);
        world.priorities.put(better.id, 1);
        world.priorities.put(best.id, 2);
        world.run(9 * SECOND);
        assertThat(first.isLeader()).as("not before ten seconds").isTrue();
        world.run(2 * SECOND);
        assertThat(best.isLeader()).isTrue();
        world.run(100 * SECOND);
        assertThat(best.isLeader()).isTrue();
        assertThat(best.member.stats().leaderChanges()).isEqualTo(2);
    }

    /** Writes would stall until it had caught up. */
    @Test
    void skipsLaggingPreferredMember() {
        VirtualMember first = world.leader();
        VirtualMember best = other(first);
        world.priorities.put(best.id, 1);
        world.partitioned.add(best.id);
        for (int round = 0; round < 12; round++) {
            for (int i = 0; i < 100; i++) {
                CompletableFuture<?> _ = first.add(1);
            }
            add(first);
        }
        best.disk.writeNanos = 3_600 * SECOND;
        world.partitioned.clear();
        assertWritesNeverStall(first, 30 * SECOND);
        best.disk.writeNanos = 0;
        world.until(best::isLeader);
        assertThat(best.counter.sum).isEqualTo(first.counter.sum);
    }

    @Test
    void backsOffWhenPriorityTransferFails() {
        world.all().forEach(member -> member.recorderStalled = true); // It takes most of the time.
        VirtualMember first = world.leader();
        world.priorities.put(other(first).id, 1);
        world.loseTransfers = true;
        world.run(400 * SECOND); // Attempt five comes after 10 + 20 + 40 + 80 + 160 s.
        int attempts = world.lostTransfers;
        assertThat(attempts).isPositive();
        world.run(200 * SECOND);
        assertThat(world.lostTransfers).isEqualTo(attempts);
        assertThat(first.isLeader()).isTrue();

        world.run(50 * SECOND); // Each further attempt comes 320 s later.
        attempts = world.lostTransfers;
        world.run(310 * SECOND);
        assertThat(world.lostTransfers).isGreaterThan(attempts);
        world.loseTransfers = false;
        world.run(330 * SECOND);
        assertThat(first.isLeader()).isFalse();
    }
}
