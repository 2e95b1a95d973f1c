package io.jangada.node.internal.protocol;

import io.jangada.node.boot.BootGuard;
import io.jangada.node.boot.LogPosition;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.Raft;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.Set;
import java.util.SortedSet;

/**
 * Enforces the {@link BootGuard}'s decisions around the core. A refused member exchanges no
 * messages. A re-admitted one takes no part in elections, and follows no leader from before its
 * re-admission, until its log has caught up. Without a guard everything passes. Owned by the
 * driver.
 */
public final class ReadmissionGate {
    private final @Nullable BootGuard guard;
    private final Raft raft;

    /** The last catch-up position that the log was seen to hold. */
    private LogPosition reached = LogPosition.START;

    private @Nullable Members committed;

    public ReadmissionGate(@Nullable BootGuard guard, Raft raft) {
        this.guard = guard;
        this.raft = raft;
        onReconfigured(raft.members());
        update(raft.status());
    }

    /** Whether this member's directory is refused. Any thread. */
    public boolean isRefused() {
        return guard != null && guard.isRefused();
    }

    /** The founders that this member has found absent; none unless the cluster is new. */
    public Set<ServerId> absentFounders() {
        return guard != null && guard.founding().isNewCluster()
                ? guard.founding().absentFounders()
                : Set.of();
    }

    /** Records that a member holds the initial cluster version. May wait for the disk, once. */
    public void onVersionHeld() {
        try {
            if (guard != null) {
                guard.founding().onVersionHeld();
            }
        } catch (UncheckedIOException ignored) {
            // The driver finds it in diskFailure, and stops the member.
        }
    }

    /** Whether this member may vote, campaign and lead. */
    public boolean mayVote() {
        return guard == null || (!guard.isRefused() && hasReached(guard.catchUpPosition()));
    }

    private boolean hasReached(LogPosition position) {
        if (position.equals(reached)) {
            return true;
        }
        Status status = raft.status();
        if (status.durableIndex() >= position.index()
                && (position.index() < status.firstLogIndex()
                        || raft.term(position.index()) == position.term())) {
            reached = position;
        }
        return position.equals(reached);
    }

    /**
     * Whether the core's clock has to stand still. A sole voter needs no message to elect itself,
     * and a member that catches up may pass through an old configuration in which it was one.
     */
    public boolean holdsElectionTimer() {
        if (mayVote()) {
            return false;
        }
        SortedSet<ServerId> voters = raft.members().voters();
        return voters.size() == 1 && voters.contains(raft.status().self());
    }

    /** The failure of a write of the guard, which stops the member; null if there was none. */
    public @Nullable UncheckedIOException diskFailure() {
        return guard == null ? null : guard.diskFailure();
    }

    /** Whether this member may send or receive {@code message}. */
    public boolean allows(Message message) {
        if (guard != null && !guard.founding().allows(message)) {
            return false;
        }
        if (guard == null || mayVote()) {
            return true;
        }
        return !guard.isRefused()
                && switch (message) {
                    case Message.PreVote ignored -> false;
                    case Message.PreVoteReply ignored -> false;
                    case Message.RequestVote ignored -> false;
                    case Message.RequestVoteReply ignored -> false;
                    case Message.TimeoutNow ignored -> false;
                    case Message.FetchSnapshot ignored -> true;
                    case Message.SnapshotChunk ignored -> true;
                    // This member has lost its term, and so its promise to ignore old leaders.
                    default -> message.term() >= guard.catchUpPosition().term();
                };
    }

    /**
     * Returns the message that the core should see. Until this member has caught up, a heartbeat's
     * {@code matchIndex} may stem from the directory that it had before.
     */
    public Message sanitize(Message message) {
        return message
                                instanceof
                                Message.Heartbeat(
                                        long term,
                                        var matchIndex,
                                        var leaderCommit,
                                        long round)
                        && !mayVote()
                ? new Message.Heartbeat(term, 0, 0, round)
                : message;
    }

    /**
     * Whether a leader has to probe a re-admitted follower again. The core takes a rejection at or
     * below {@code matchIndex} for a stale one, and would wait for ever for the lost entries.
     */
    public boolean revealsLostEntries(ServerId from, Message message) {
        return guard != null
                && message instanceof Message.AppendRejected rejected
                && raft.peers().stream()
                        .anyMatch(peer ->
                                peer.peer().equals(from)
                                        && !peer.probing()
                                        && peer.nextIndex() <= peer.matchIndex() + 1
                                        && rejected.prevLogIndex() == peer.nextIndex() - 1);
    }

    /** Records that the leader has found acknowledged entries missing. Waits for the disk. */
    public void onEntriesLost() {
        if (guard != null) {
            boolean unused = guard.markRefused();
        }
    }

    /** Called when a configuration takes effect, before its entry is sent to any follower. */
    public void onReconfigured(Members latest) {
        if (guard != null) {
            guard.updateLatest(latest);
        }
    }

    /** Called after each turn of the driver. */
    public void update(Status status) {
        if (guard == null) {
            return;
        }
        guard.updateStatus(status.lastLogIndex() == 0, status.role() == Standing.LEADER);
        guard.updateLeaderKnown(status.leader() != null);
        long index = status.commitIndex();
        if (index >= status.snapshotIndex()) { // otherwise the snapshot is lost
            Members members = raft.members(index);
            if (!members.equals(committed)) {
                committed = members;
                guard.updateCommitted(members, new LogPosition(index, raft.term(index)));
            }
        }
    }
}
