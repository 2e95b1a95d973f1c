package io.jangada.simtools.explore.invariant;

import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.raft.Message;
import io.jangada.raft.internal.Output;
import io.jangada.sim.check.Violation;
import io.jangada.simtools.explore.model.ClusterModelState;
import io.jangada.simtools.explore.model.InitialState;
import io.jangada.simtools.explore.model.ModelFeature;
import io.jangada.simtools.explore.model.ModelMembers;
import io.jangada.simtools.explore.model.ModelMessage;
import io.jangada.simtools.explore.model.PackedEntry;
import io.jangada.simtools.explore.model.ReadTicket;
import io.jangada.simtools.explore.model.ServerState;
import io.jangada.simtools.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

/** The safety invariants of docs/contributing/rules.md over one transition of one server. */
public enum TransitionInvariant {
    I23,
    I2,
    I6,
    I7,
    I9,
    I13,
    I14,
    I18,
    B1,
    Q3;

    /** Returns the first violation, or null. */
    public static @Nullable Violation checkAll(ServerTransition turn) {
        for (TransitionInvariant each : values()) {
            String description = each.check(turn);
            if (description != null) {
                return new Violation(each.name(), description);
            }
        }
        return null;
    }

    /** Returns a description of the violation, or null if the invariant holds. */
    @Nullable String check(ServerTransition turn) {
        return switch (this) {
            case I23 -> noFailure(turn);
            case I2 -> appendOnly(turn);
            case I6 -> monotonicity(turn);
            case I7 -> indexOrder(turn);
            case I9 -> durableBeforeSend(turn);
            case I13 -> snapshotLabel(turn);
            case I14 -> membership(turn);
            case I18 -> freshRead(turn);
            case B1 -> readmission(turn);
            case Q3 -> campaign(turn);
        };
    }

    /** Checks I23: a core never stops on a failed internal assertion. */
    private static @Nullable String noFailure(ServerTransition turn) {
        return turn.failure() == null
                ? null
                : "server " + turn.before().self + " stops: " + turn.failure();
    }

    /** Checks I2, leader append-only: a leader never removes or overwrites entries of its log. */
    private static @Nullable String appendOnly(ServerTransition turn) {
        ServerState before = turn.before();
        ServerState after = turn.after();
        boolean same =
                before.isLeader()
                        && after.isLeader()
                        && before.term == after.term
                        && !turn.restarted();
        return !same || ClusterModelState.isPrefix(before.log, before.log.length, after.log)
                ? null
                : "the log of leader %d changed from %s to %s"
                        .formatted(
                                after.self,
                                PackedEntry.format(before.log),
                                PackedEntry.format(after.log));
    }

    /**
     * Checks I6: terms and indexes never decrease, a vote is never withdrawn, and a restarted
     * server has the term and vote that are on its disk.
     */
    private static @Nullable String monotonicity(ServerTransition turn) {
        ServerState before = turn.before();
        ServerState after = turn.after();
        if (turn.restarted()) {
            boolean known = after.term == after.disk.term() && after.vote == after.disk.vote();
            boolean soleVoterCampaigns =
                    after.members().isQuorum(1 << after.self)
                            && after.term == after.disk.term() + 1;
            return known || soleVoterCampaigns
                    ? null
                    : "a restarted server does not have the term and vote of its disk: " + after;
        }
        if (after.term < before.term || after.disk.term() < before.disk.term()) {
            return "the term of server %d went from %d back to %d"
                    .formatted(after.self, before.term, after.term);
        }
        if (after.term == before.term && before.vote != 0 && after.vote != before.vote) {
            return "server " + after.self + " changed its vote in term " + after.term;
        }
        if (after.commit < before.commit || after.applied < before.applied) {
            return "commitIndex or lastApplied of server " + after.self + " went back";
        }
        return null;
    }

    /**
     * Checks I7: the applied index is at most the commit index, which is at most the last index.
     */
    private static @Nullable String indexOrder(ServerTransition turn) {
        ServerState after = turn.after();
        return after.applied <= after.commit && after.commit <= after.log.length
                ? null
                : "server %d applied %d, committed %d of %d entries"
                        .formatted(after.self, after.applied, after.commit, after.log.length);
    }

    /**
     * Checks I9: a server sends a message only when the state that the message vouches for is
     * durable.
     */
    private static @Nullable String durableBeforeSend(ServerTransition turn) {
        for (ModelMessage envelope : turn.sent()) {
            // A report of progress only repeats the term of its request.
            if (!(envelope.body() instanceof PeerMessage.Progress)
                    && !isBackedByDisk(envelope.message(), envelope.to(), turn.after())) {
                return "%s was sent while the disk has only %s"
                        .formatted(envelope, turn.after().disk);
            }
        }
        return null;
    }

    private static boolean isBackedByDisk(Message message, int to, ServerState sender) {
        return switch (message) {
            case Message.PreVote _, Message.Forward _ -> true;
            case Message.PreVoteReply(long term, boolean granted) ->
                    granted || hasTerm(sender, term);
            case Message.RequestVoteReply(long term, boolean granted) ->
                    granted ? hasVote(sender, term, to) : hasTerm(sender, term);
            case Message.RequestVote request -> hasVote(sender, request.term(), sender.self);
            case Message.AppendEntries append -> hasVote(sender, append.term(), sender.self);
            case Message.Heartbeat heartbeat -> hasVote(sender, heartbeat.term(), sender.self);
            case Message.AppendAccepted(long term, long match) -> hasEntries(sender, term, match);
            case Message.HeartbeatReply(long term, var round, long match) ->
                    hasEntries(sender, term, match);
            default -> hasTerm(sender, message.term());
        };
    }

    private static boolean hasTerm(ServerState sender, long term) {
        return sender.disk.term() >= term;
    }

    /** A higher durable term also suffices, because no other vote in this term can follow. */
    private static boolean hasVote(ServerState sender, long term, int candidate) {
        return sender.disk.term() > term
                || (sender.disk.term() == term && sender.disk.vote() == candidate);
    }

    private static boolean hasEntries(ServerState sender, long term, long match) {
        return hasTerm(sender, term)
                && match < sender.firstSuspectIndex()
                && ClusterModelState.isPrefix(sender.log, (int) match, sender.disk.log());
    }

    /**
     * Checks I13: an offered snapshot has the term and the configuration of its index. I5 checks
     * its content once it is installed.
     */
    private static @Nullable String snapshotLabel(ServerTransition turn) {
        ServerState sender = turn.after();
        for (ModelMessage sent : turn.sent()) {
            if (sent.message() instanceof Message.InstallSnapshot offer) {
                long index = offer.snapshot().lastIncludedIndex();
                if (index > sender.commit
                        || !offer.snapshot().equals(sender.bounds.snapshotAt(sender.log, index))) {
                    return "%s does not match its sender %s".formatted(sent, sender);
                }
            }
        }
        return null;
    }

    /**
     * Checks I14: a server uses the latest configuration of its log. A leader appends one only when
     * the previous one and an entry of its term are committed, and the quorums of the two
     * intersect.
     */
    private static @Nullable String membership(ServerTransition turn) {
        ServerState after = turn.after();
        if (!after.membersInEffect().equals(after.members())) {
            return "the configuration %s is in effect at %s"
                    .formatted(after.membersInEffect(), after);
        }
        boolean leads = turn.before().isLeader() && turn.before().term == after.term;
        for (int i = turn.before().log.length; leads && i < after.log.length; i++) {
            ModelMembers next = PackedEntry.members(after.log[i]);
            if (next == null) {
                continue;
            }
            ModelMembers previous = after.bounds.membersAt(after.log, i);
            long commit = Math.min(after.commit, i);
            if (PackedEntry.termAt(after.log, commit) != after.term
                    || !after.bounds.membersAt(after.log, commit).equals(previous)) {
                return "a membership change starts too early at " + after;
            }
            if (!previous.intersects(next)) {
                return "%s and its successor %s have disjoint quorums".formatted(previous, next);
            }
        }
        return null;
    }

    /** Checks I18: a read sees every entry that was committed before it began. */
    private static @Nullable String freshRead(ServerTransition turn) {
        for (Output.ReadReady read : turn.reads()) {
            long committed = ReadTicket.committedAtStart(read.ticket());
            if (read.readIndex() < committed) {
                return "server %d serves a read at index %d, but %d was committed before it began"
                        .formatted(turn.after().self, read.readIndex(), committed);
            }
        }
        return null;
    }

    /** Checks Q3: a server obeys a TimeoutNow only when it has applied what is committed. */
    private static @Nullable String campaign(ServerTransition turn) {
        ServerState after = turn.after();
        boolean campaigns = after.term > turn.before().term && after.vote == after.self;
        return after.bounds.feature() == ModelFeature.TRANSFER
                        && campaigns
                        && after.applied < after.commit
                ? "a server campaigns with only %d entries applied: %s"
                        .formatted(after.applied, after)
                : null;
    }

    /** Checks B1: a re-admitted server does not vote until it has caught up. */
    private static @Nullable String readmission(ServerTransition turn) {
        ServerState after = turn.after();
        if (after.isReadmitted()
                && after.vote != 0
                && after.disk.log().length < InitialState.MISSED.index()) {
            return "a re-admitted server votes before it has caught up: " + after;
        }
        return null;
    }
}
