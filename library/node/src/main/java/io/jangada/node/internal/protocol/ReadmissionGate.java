package io.jangada.node.internal.protocol;

import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.protocol.admission.Admission;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.util.SortedSet;

/**
 * Enforces an {@link Admission} around the core. A refused member exchanges no messages. A
 * re-admitted one takes no part in elections, and follows no leader from before its re-admission,
 * until its log has caught up.
 */
final class ReadmissionGate {
    private final Raft raft;

    /** The last catch-up position that the log was seen to hold. */
    private LogPosition reached = LogPosition.START;

    /** The last observed admission, if it restricts nothing. It is derived, and no state. */
    private transient @Nullable Admission unrestricted;

    ReadmissionGate(Raft raft) {
        this.raft = raft;
    }

    /** Called before each step, since the durable index falls while a snapshot replaces the log. */
    void observe(Admission admission) {
        if (mayVote(admission)) {
            reached = admission.catchUp();
        }
        unrestricted =
                mayVote(admission) && admission.founding() == Admission.Founding.OPEN
                        ? admission
                        : null;
    }

    /** Whether this gate is known to let everything pass, so that it need not be asked. */
    @SuppressWarnings("ReferenceEquality") // An equal admission is merely checked in full.
    boolean isOpenFor(Admission admission) {
        return admission == unrestricted;
    }

    /** Whether this member may vote, campaign and lead. */
    boolean mayVote(Admission admission) {
        return isOpenFor(admission) || (!admission.refused() && hasReached(admission.catchUp()));
    }

    private boolean hasReached(LogPosition position) {
        if (position.equals(reached)) {
            return true;
        }
        Status status = raft.status();
        return status.durableIndex() >= position.index()
                && (position.index() < status.firstLogIndex()
                        || raft.term(position.index()) == position.term());
    }

    /**
     * Whether the core's clock has to stand still. A sole voter needs no message to elect itself,
     * and a member that catches up may pass through an old configuration in which it was one.
     */
    boolean holdsElectionTimer(Admission admission) {
        if (mayVote(admission)) {
            return false;
        }
        SortedSet<ServerId> voters = raft.members().voters();
        return voters.size() == 1 && voters.contains(raft.status().self());
    }

    /** Whether this member may send or receive {@code message}. */
    boolean allows(Admission admission, PeerMessage message) {
        return isOpenFor(admission) || allowsRestricted(admission, message);
    }

    private boolean allowsRestricted(Admission admission, PeerMessage message) {
        return !admission.isSilent()
                && (!(message instanceof PeerMessage.Plain plain)
                        || allows(admission, plain.message()));
    }

    private boolean allows(Admission admission, Message message) {
        if (!admission.founding().allows(message)) {
            return false;
        }
        return mayVote(admission)
                || switch (message) {
                    case Message.PreVote _, Message.PreVoteReply _ -> false;
                    case Message.RequestVote ignored -> false;
                    case Message.RequestVoteReply _, Message.TimeoutNow _ -> false;
                    case Message.FetchSnapshot _, Message.SnapshotChunk _ -> true;
                    // This member has lost its term, and so its promise to ignore old leaders.
                    default -> message.term() >= admission.catchUp().term();
                };
    }

    /**
     * Returns the message that the core should see. Until this member has caught up, a heartbeat's
     * {@code matchIndex} may stem from the directory that it had before.
     */
    Message sanitize(Admission admission, Message message) {
        return message instanceof Message.Heartbeat heartbeat && !mayVote(admission)
                ? new Message.Heartbeat(heartbeat.term(), 0, 0, heartbeat.round())
                : message;
    }

    /**
     * Whether a leader has to probe a re-admitted follower again. The core takes a rejection at or
     * below {@code matchIndex} for a stale one, and would wait for ever for the lost entries.
     */
    boolean revealsLostEntries(ServerId from, Message.AppendRejected rejected) {
        return raft.peers().stream()
                .anyMatch(peer ->
                        peer.peer().equals(from)
                                && !peer.probing()
                                && peer.nextIndex() <= peer.matchIndex() + 1
                                && rejected.prevLogIndex() == peer.nextIndex() - 1);
    }
}
