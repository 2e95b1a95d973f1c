package io.jangada.simtools.explore.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Standing;
import io.jangada.raft.internal.Output;
import io.jangada.simtools.explore.model.ClusterModelState;
import io.jangada.simtools.explore.model.HistoryVariables;
import io.jangada.simtools.explore.model.ModelBounds;
import io.jangada.simtools.explore.model.ModelDisk;
import io.jangada.simtools.explore.model.ModelMembers;
import io.jangada.simtools.explore.model.ModelMessage;
import io.jangada.simtools.explore.model.PackedEntry;
import io.jangada.simtools.explore.model.ReadTicket;
import io.jangada.simtools.explore.model.ServerState;
import io.jangada.simtools.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

/**
 * Checks that each invariant accepts a correct state or transition and rejects an incorrect one.
 */
final class ModelInvariantTest {
    private static final long NOOP = PackedEntry.of(1, 0);
    private static final long ONE = PackedEntry.of(1, 1);
    private static final long OTHER = PackedEntry.of(1, 2);
    private static final long NEWER = PackedEntry.of(2, 0);

    @Test
    void i1DetectsTwoLeadersInOneTerm() {
        HistoryVariables one = after(empty(), turn(follower(1), leader(1, 1, NOOP)));
        HistoryVariables two = after(one, turn(follower(2), leader(2, 1, NOOP)));
        StateInvariant rule = StateInvariant.I1;
        assertThat(rule.check(world(one))).isNull();
        assertThat(rule.check(world(two))).contains("term 1 had two leaders");
        HistoryVariables later = after(one, turn(follower(2), leader(2, 2, NOOP)));
        assertThat(rule.check(world(later))).isNull();
    }

    @Test
    void i2DetectsLeaderLosingEntry() {
        TransitionInvariant rule = TransitionInvariant.I2;
        assertThat(rule.check(turn(leader(1, 1, NOOP), leader(1, 1, NOOP, ONE)))).isNull();
        assertThat(rule.check(turn(leader(1, 1, NOOP, ONE), leader(1, 1, NOOP))))
                .contains("changed from");
        assertThat(rule.check(turn(leader(1, 1, NOOP, ONE), leader(1, 1, NOOP, OTHER))))
                .contains("changed from");
    }

    @Test
    void i3DetectsLogsDifferingBeforeSharedEntry() {
        StateInvariant rule = StateInvariant.I3;
        ClusterModelState same =
                world(empty(), leader(1, 2, NOOP, NEWER), leader(2, 2, NOOP, NEWER));
        ClusterModelState differ =
                world(empty(), leader(1, 2, OTHER, NEWER), leader(2, 2, NOOP, NEWER));
        ClusterModelState disk = world(empty(), leader(1, 1, ONE), durableFollower(1, 1, 0, OTHER));
        assertThat(rule.check(same)).isNull();
        assertThat(rule.check(differ)).contains("differ");
        assertThat(rule.check(disk)).contains("differ");
    }

    @Test
    void i4DetectsLeaderLackingCommittedEntry() {
        StateInvariant rule = StateInvariant.I4;
        HistoryVariables history =
                after(empty(), turn(follower(1), durableFollower(1, 1, 1, NOOP)));
        assertThat(rule.check(world(history, leader(2, 2, NOOP, NEWER)))).isNull();
        assertThat(rule.check(world(history, leader(2, 2, NEWER)))).contains("entry 1");
        assertThat(rule.check(world(history, leader(2, 2)))).contains("entry 1");
        assertThat(rule.check(world(history, leader(2, 1))))
                .as("a leader of no later term may lack the entry")
                .isNull();
    }

    @Test
    void i5DetectsTwoEntriesCommittedAtOneIndex() {
        StateInvariant rule = StateInvariant.I5;
        HistoryVariables one = after(empty(), turn(follower(1), durableFollower(1, 1, 1, ONE)));
        HistoryVariables same = after(one, turn(follower(2), durableFollower(2, 1, 1, ONE)));
        HistoryVariables two = after(one, turn(follower(2), durableFollower(2, 1, 1, OTHER)));
        assertThat(
                        rule.check(
                                world(
                                        same,
                                        durableFollower(1, 1, 1, ONE),
                                        durableFollower(2, 1, 1, ONE))))
                .isNull();
        assertThat(rule.check(world(two))).contains("two entries were committed at index 1");
        assertThat(rule.check(world(one, durableFollower(2, 1, 1, OTHER))))
                .contains("server 1 committed");
    }

    @Test
    void i6DetectsDecreasingTermOrIndexAndLostVote() {
        TransitionInvariant rule = TransitionInvariant.I6;
        assertThat(rule.check(turn(durableFollower(1, 1, 0, NOOP), durableFollower(1, 2, 1, NOOP))))
                .isNull();
        assertThat(rule.check(turn(durableFollower(1, 2, 0, NOOP), durableFollower(1, 1, 0, NOOP))))
                .contains("term");
        assertThat(rule.check(turn(durableFollower(1, 1, 1, NOOP), durableFollower(1, 1, 0, NOOP))))
                .contains("commit");
        ServerState voted = local(1, 1, 2, disk(1, 2));
        assertThat(rule.check(turn(voted, local(1, 1, 3, disk(1, 2))))).contains("vote");
        assertThat(rule.check(restart(voted, local(1, 1, 2, disk(1, 2))))).isNull();
        assertThat(rule.check(restart(voted, local(1, 1, 0, disk(1, 2)))))
                .contains("does not have the term and vote of its disk");
    }

    @Test
    void i7DetectsIndexesOutOfOrder() {
        TransitionInvariant rule = TransitionInvariant.I7;
        assertThat(rule.check(turn(follower(1), durableFollower(1, 1, 1, NOOP)))).isNull();
        assertThat(rule.check(turn(follower(1), durableFollower(1, 1, 2, NOOP))))
                .contains("committed 2 of 1");
        assertThat(rule.check(turn(follower(1), applied(1, 2)))).contains("applied 2");
    }

    @Test
    void i8DetectsPrematureCommit() {
        ServerState after = leading(1, 2, 1, NOOP, NEWER);
        ServerTransition old = turn(leader(1, 2, NOOP, NEWER), after);
        assertThat(CommitRuleInvariant.check(old, world(empty(), after, after, after)))
                .contains("entry of term 1");
        ServerState own = leading(1, 2, 2, NOOP, NEWER);
        ServerTransition fine = turn(leader(1, 2, NOOP, NEWER), own);
        ServerState behind = leader(2, 2, NOOP);
        assertThat(CommitRuleInvariant.check(fine, world(empty(), own, own, behind))).isNull();
        assertThat(CommitRuleInvariant.check(fine, world(empty(), own, behind, behind)))
                .contains("on 1 disks");
    }

    @Test
    void i9DetectsMessageSentBeforeItsStateIsDurable() {
        assertRequiresDurable(new Message.RequestVoteReply(1, true), 2, disk(1, 2), disk(1, 3));
        assertRequiresDurable(new Message.RequestVoteReply(1, false), 2, disk(1, 0), disk(0, 0));
        assertRequiresDurable(new Message.RequestVote(1, 0, 0, false), 2, disk(1, 1), disk(1, 0));
        assertRequiresDurable(new Message.Heartbeat(1, 0, 0, 0), 2, disk(1, 1), disk(1, 2));
        assertRequiresDurable(new Message.AppendAccepted(1, 1), 2, disk(1, 0, NOOP), disk(1, 0));
        assertRequiresDurable(
                new Message.HeartbeatReply(1, 0, 1), 2, disk(1, 0, NOOP), disk(1, 0, OTHER));
        assertRequiresDurable(new Message.AppendRejected(1, 1, 0, 0), 2, disk(1, 0), disk(0, 0));
        assertRequiresDurable(new Message.PreVoteReply(1, false), 2, disk(1, 0), disk(0, 0));
    }

    private static void assertRequiresDurable(
            Message message, int to, ModelDisk kept, ModelDisk broken) {
        TransitionInvariant rule = TransitionInvariant.I9;
        assertThat(rule.check(sending(message, to, kept))).as("%s", message).isNull();
        assertThat(rule.check(sending(message, to, broken)))
                .contains("was sent while the disk has only");
    }

    private static ServerTransition sending(Message message, int to, ModelDisk disk) {
        ServerState after = local(1, 1, 0, disk, NOOP);
        return transition(after, after, false, List.of(new ModelMessage(1, to, message)), null);
    }

    @Test
    void i10DetectsTwoVotesInOneTerm() {
        StateInvariant rule = StateInvariant.I10;
        HistoryVariables one = after(empty(), turn(follower(1), local(1, 1, 2, disk(1, 2))));
        ModelMessage grant = new ModelMessage(1, 3, new Message.RequestVoteReply(1, true));
        ServerState after = local(1, 1, 2, disk(1, 2));
        HistoryVariables two = after(one, transition(after, after, false, List.of(grant), null));
        assertThat(rule.check(world(one))).isNull();
        assertThat(rule.check(world(two))).contains("server 1 voted twice in term 1");
        HistoryVariables later = after(one, turn(after, local(1, 2, 3, disk(2, 3))));
        assertThat(rule.check(world(later))).isNull();
    }

    @Test
    void i11DetectsCommittedEntryOnTooFewDisks() {
        StateInvariant rule = StateInvariant.I11;
        HistoryVariables history =
                after(empty(), turn(follower(1), durableFollower(1, 1, 1, NOOP)));
        ServerState has = durableFollower(1, 1, 1, NOOP);
        ServerState lacks = local(2, 1, 0, disk(1, 0), NOOP);
        assertThat(rule.check(world(history, has, has, lacks))).isNull();
        assertThat(rule.check(world(history, has, lacks, lacks))).contains("1 disks");
    }

    @Test
    void i23DetectsCoreFailure() {
        TransitionInvariant rule = TransitionInvariant.I23;
        ServerState after = follower(1);
        assertThat(rule.check(turn(after, after))).isNull();
        assertThat(rule.check(transition(after, after, false, List.of(), "two leaders")))
                .isEqualTo("server 1 stops: two leaders");
    }

    @Test
    void i13DetectsMislabelledSnapshot() {
        TransitionInvariant rule = TransitionInvariant.I13;
        assertThat(rule.check(offering(1, 1))).isNull();
        assertThat(rule.check(offering(1, 2))).contains("does not match");
        assertThat(rule.check(offering(2, 2))).as("uncommitted").contains("does not match");
    }

    private static ServerTransition offering(long index, long term) {
        ServerState sender = leading(1, 2, 1, NOOP, NEWER);
        Members members = Members.of(new ServerId(1), new ServerId(2), new ServerId(3));
        Message offer = new Message.InstallSnapshot(2, new Snapshot(index, term, members));
        return transition(sender, sender, false, List.of(new ModelMessage(1, 2, offer)), null);
    }

    @Test
    void i14DetectsEarlyAndDisjointChanges() {
        TransitionInvariant rule = TransitionInvariant.I14;
        long two = PackedEntry.withMembers(ONE, new ModelMembers(0b110, 0, 0));
        long one = PackedEntry.withMembers(ONE, new ModelMembers(0b010, 0, 0));
        ServerState before = leader(1, 1, NOOP);
        assertThat(rule.check(turn(before, leading(1, 1, 2, NOOP, two, one)))).isNull();
        assertThat(rule.check(turn(before, leading(1, 1, 1, NOOP, two, one)))).contains("early");
        assertThat(rule.check(turn(before, leading(1, 1, 0, NOOP, two)))).contains("early");
        assertThat(rule.check(turn(before, leading(1, 1, 1, NOOP, one)))).contains("disjoint");
    }

    @Test
    void i18DetectsStaleRead() {
        TransitionInvariant rule = TransitionInvariant.I18;
        assertThat(rule.check(reading(2, 2))).isNull();
        assertThat(rule.check(reading(2, 1))).contains("at index 1, but 2 was committed");
    }

    private static ServerTransition reading(int committed, long readIndex) {
        var read = new Output.ReadReady(ReadTicket.of(1, committed), readIndex);
        return new ServerTransition(
                follower(1), follower(1), false, List.of(), List.of(read), Set.of(), null);
    }

    @Test
    void b1DetectsVoteBeforeCatchingUp() {
        TransitionInvariant rule = TransitionInvariant.B1;
        assertThat(rule.check(turn(follower(3), local(3, 2, 2, disk(2, 2, NOOP, ONE))))).isNull();
        assertThat(rule.check(turn(follower(3), local(3, 2, 2, disk(2, 2, NOOP)))))
                .contains("votes");
    }

    // Builders of states and transitions.

    private static HistoryVariables empty() {
        return HistoryVariables.empty(3, 3);
    }

    private static HistoryVariables after(HistoryVariables history, ServerTransition turn) {
        return history.after(turn, 0);
    }

    private static ClusterModelState world(HistoryVariables history, ServerState... servers) {
        ServerState[] named = new ServerState[servers.length + 1];
        System.arraycopy(servers, 0, named, 1, servers.length);
        named[0] = follower(1);
        return new ClusterModelState(named, history);
    }

    private static ServerTransition turn(ServerState before, ServerState after) {
        return transition(before, after, false, List.of(), null);
    }

    private static ServerTransition restart(ServerState before, ServerState after) {
        return transition(before, after, true, List.of(), null);
    }

    private static ServerState local(int self, long term, int vote, ModelDisk disk, long... log) {
        return core(self, term, vote, log, 0, 0, false, disk);
    }

    private static ModelDisk disk(long term, int vote, long... log) {
        return new ModelDisk(term, vote, log, PackedEntry.NONE, List.of());
    }

    private static ServerState follower(int self) {
        return local(self, 0, 0, ModelDisk.EMPTY);
    }

    private static ServerState leader(int self, long term, long... log) {
        return leading(self, term, 0, log);
    }

    private static ServerState leading(int self, long term, long commit, long... log) {
        return core(self, term, self, log, commit, commit, true, disk(term, self, log));
    }

    /** Returns a follower whose whole log is durable. */
    private static ServerState durableFollower(int self, long term, long commit, long... log) {
        return core(
                self,
                term,
                0,
                log,
                commit,
                Math.min(commit, log.length),
                false,
                disk(term, 0, log));
    }

    private static ServerState applied(int self, long applied) {
        return core(self, 1, 0, new long[] {NOOP}, 1, applied, false, disk(1, 0, NOOP));
    }

    private static ServerState core(
            int self,
            long term,
            int vote,
            long[] log,
            long commit,
            long applied,
            boolean leads,
            ModelDisk disk) {
        Standing standing = leads ? Standing.LEADER : Standing.FOLLOWER;
        return new ServerState(
                ModelBounds.parse("feature=readmission"),
                self,
                term,
                vote,
                standing,
                log,
                commit,
                applied,
                disk);
    }

    private static ServerTransition transition(
            ServerState before,
            ServerState after,
            boolean restarted,
            List<ModelMessage> sent,
            @Nullable String failure) {
        return new ServerTransition(before, after, restarted, sent, List.of(), Set.of(), failure);
    }
}
