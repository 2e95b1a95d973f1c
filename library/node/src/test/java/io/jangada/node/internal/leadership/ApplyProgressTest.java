package io.jangada.node.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.FollowerStatus;
import io.jangada.node.Outcome;
import io.jangada.node.ReadMode;
import io.jangada.node.Reason;
import io.jangada.node.TransferOutcome;
import io.jangada.node.internal.member.Member;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.TreeSet;

/** Promotion and leadership follow the progress of the state machines. */
class ApplyProgressTest {
    private static final long MS = VirtualCluster.MILLISECOND;
    private static final long SECOND = 1_000 * MS;
    private static final long TIMEOUT = 150 * MS;

    private final VirtualCluster world = new VirtualCluster(1, 3);
    private final VirtualMember leader = world.leader();

    /** Of two followers with equal logs, this one is preferred and campaigns first. */
    private final VirtualMember first = world.follower();

    private final VirtualMember second =
            world.all().stream()
                    .filter(one -> one != leader && one != first)
                    .findFirst()
                    .orElseThrow();

    @BeforeEach
    void settle() {
        world.run(SECOND);
    }

    /** Stops applying on {@code members}, and commits an entry. */
    private void stall(VirtualMember... members) {
        List.of(members).forEach(member -> member.applying = false);
        var _ = leader.add(1);
        world.run(10 * MS);
    }

    private long term() {
        return world.leader().member.status().currentTerm();
    }

    private ChangeOutcome change(Members next) {
        return world.await(leader.member.changeMembers(leader.member.members(), next));
    }

    private VirtualMember addLearner(int id, boolean joining, boolean applying) {
        VirtualMember learner = world.join(id);
        learner.applying = applying;
        Members before = leader.member.members();
        TreeSet<ServerId> learners = new TreeSet<>(before.learners());
        learners.add(learner.id);
        change(
                new Members(
                        before.voters(),
                        new TreeSet<>(),
                        learners,
                        joining ? learners : new TreeSet<>(),
                        Bytes.EMPTY));
        world.run(SECOND);
        return learner;
    }

    private FollowerStatus statusOf(VirtualMember follower) {
        return leader.member.followers().stream()
                .filter(one -> one.id().equals(follower.id))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void promotesJoiningLearnerOnlyAfterItHasApplied() {
        VirtualMember stuck = addLearner(4, true, false);
        VirtualMember healthy = addLearner(5, true, true);
        assertThat(statusOf(stuck).lag()).isZero();
        assertThat(leader.member.members().voters()).contains(healthy.id).doesNotContain(stuck.id);
        stuck.applying = true;
        world.until(() -> leader.member.members().isVoter(stuck.id));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesRequestedPromotionOfLearnerThatHasJustStalled(boolean forwarded) {
        VirtualMember learner = addLearner(4, false, true);
        stall(learner);
        Members before = leader.member.members();
        Member<Long> asked = (forwarded ? first : leader).member;
        assertThat(world.await(asked.changeMembers(before, before.promote(learner.id))))
                .isEqualTo(new ChangeOutcome.Refused(Refusal.NOT_CAUGHT_UP));
        learner.applying = true;
        assertThat(change(before.promote(learner.id))).isEqualTo(new ChangeOutcome.Changed());
    }

    @Test
    void distrustsReportFromBeforeRestart() {
        VirtualMember learner = addLearner(4, false, true);
        world.restart(learner).applying = false;
        assertThat(change(leader.member.members().promote(learner.id)))
                .isEqualTo(new ChangeOutcome.Refused(Refusal.NOT_CAUGHT_UP));
    }

    @Test
    void doesNotTakeSilenceForOlderRelease() {
        world.loseProgress = true;
        assertThat(statusOf(addLearner(4, true, false)).isVoter()).isFalse();
    }

    @Test
    void showsAppliedLag() {
        stall(first);
        stall(first);
        world.run(TIMEOUT);
        assertThat(statusOf(first).lag()).isZero();
        assertThat(statusOf(first).appliedLag()).hasValue(2);
        assertThat(statusOf(first).toString()).endsWith("lag 0, appliedLag 2");
        assertThat(statusOf(second).appliedLag()).hasValue(0);
        assertThat(statusOf(second).appliedIndex()).hasValue(leader.member.status().commitIndex());
    }

    @Test
    void refusesTransferToStalledMemberWithoutHoldingWrites() {
        stall(first);
        var transfer = leader.member.transferLeadership(first.id);
        assertThat(world.await(leader.add(1))).isInstanceOf(Outcome.Applied.class);
        assertThat(transfer).isNotDone();
        assertThat(world.await(transfer))
                .isEqualTo(new TransferOutcome.Refused(Refusal.NOT_CAUGHT_UP));
    }

    @Test
    void stuckLeaderWithoutASuccessorIsNotReady() {
        world.await(leader.member.read(ReadMode.READ_INDEX));
        assertThat(leader.member.readiness().isReady()).isTrue();
        stall(leader, first, second);
        world.run(6 * TIMEOUT);
        assertThat(world.leader()).isSameAs(leader);
        assertThat(leader.member.readiness().reason()).contains("state machine is stuck");
        leader.applying = true;
        world.until(() -> leader.member.readiness().isReady());
    }

    @Test
    void transferWaitsForShortBacklog() {
        stall(first);
        var transfer = leader.member.transferLeadership(first.id);
        world.run(TIMEOUT / 2);
        first.applying = true;
        assertThat(world.await(transfer)).isEqualTo(new TransferOutcome.Transferred(first.id));
    }

    @Test
    void failsWaitingTransferOnClose() {
        stall(first);
        var transfer = leader.member.transferLeadership(first.id);
        world.run(10 * MS);
        leader.member.close();
        assertThat(transfer).isCompletedWithValue(new TransferOutcome.Failed(Reason.STOPPED));
    }

    @Test
    void transferWithoutTargetSkipsStalledMember() {
        stall(first);
        assertThat(world.await(leader.member.transferLeadership(null)))
                .isEqualTo(new TransferOutcome.Transferred(second.id));
    }

    @Test
    void leaderWithSlowDiskSkipsStalledMember() {
        long term = term();
        stall(first);
        leader.disk.writeNanos = 60 * SECOND;
        var _ = leader.add(1);
        world.run(3 * TIMEOUT / 2);
        assertThat(second.isLeader()).isTrue();
        assertThat(second.member.status().currentTerm()).isEqualTo(term + 1);
    }

    @Test
    void preferredMemberLeadsOnlyOnceItApplies() {
        long term = term();
        world.priorities.put(first.id, 1);
        stall(first);
        world.run(15 * SECOND);
        assertThat(term()).isEqualTo(term);
        first.applying = true;
        world.run(SECOND);
        assertThat(first.isLeader()).isTrue();
    }

    @Test
    void priorityBackoffEndsOnlyWhenPreferredMemberKeepsLeadership() {
        world.priorities.put(first.id, 1);
        for (long keptNanos : List.of(SECOND, SECOND, 10 * MS)) {
            long start = world.now();
            world.until(first::isLeader);
            assertThat(world.now() - start).isLessThan(11 * SECOND);
            world.run(keptNanos);
            world.await(first.member.transferLeadership(leader.id));
        }
        long term = term();
        world.run(19 * SECOND);
        assertThat(term()).isEqualTo(term);
    }

    @Test
    void stalledMemberDoesNotSucceedRemovedLeader() {
        long term = term();
        stall(first, second);
        change(leader.member.members().without(leader.id));
        world.run(TIMEOUT / 2);
        assertThat(world.all()).allMatch(one -> one.member.status().currentTerm() == term);
        second.applying = true;
        assertThat(world.leader()).isSameAs(second);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void stalledMemberLeavesElectionToAnother(int variant) {
        boolean firstStalls = variant % 2 == 0;
        boolean connectionsClose = variant >= 2;
        stall(firstStalls ? first : second);
        world.partitioned.add(leader.id);
        if (connectionsClose) {
            List.of(first, second).forEach(one -> one.member.receiver().lost(leader.id));
        }
        assertThat(world.leader()).isSameAs(firstStalls ? second : first);
    }

    @Test
    void stalledMemberWithOnlyCompleteLogWinsAndHandsOver() {
        world.partitioned.add(second.id);
        stall(first);
        world.partitioned.clear();
        world.partitioned.add(leader.id);
        assertThat(world.leader()).isSameAs(first);
        world.until(second::isLeader);
        assertThat(second.counter.sum).isEqualTo(1);
    }

    @Test
    void stuckLeaderHandsOverToMemberThatApplies() {
        long term = term();
        stall(leader, first);
        world.run(4 * TIMEOUT);
        assertThat(leader.isLeader()).isTrue();
        world.run(2 * TIMEOUT);
        assertThat(second.isLeader()).isTrue();
        assertThat(term()).isEqualTo(term + 1);
    }

    @Test
    void entryThatIsSlowEverywhereMovesNoLeadership() {
        long term = term();
        stall(leader, first, second);
        world.run(20 * TIMEOUT);
        first.applying = true;
        second.applying = true;
        world.run(TIMEOUT);
        leader.applying = true;
        world.run(SECOND);
        assertThat(term()).isEqualTo(term);
    }
}
