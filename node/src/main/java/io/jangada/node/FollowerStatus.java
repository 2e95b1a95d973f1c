package io.jangada.node;

import io.jangada.node.internal.progress.FollowerTracker;
import io.jangada.raft.PeerStatus;
import io.jangada.raft.ServerId;

import java.util.OptionalLong;

/** The leader's view of one other member at one moment; see {@link Node#followers}. Immutable. */
public final class FollowerStatus {
    private final PeerStatus peer;
    private final long lag;
    private final boolean voter;
    private final long appliedIndex;
    private final long commitIndex;

    FollowerStatus(FollowerTracker.Follower follower, FollowerTracker.View view) {
        this.peer = follower.log();
        this.lag = view.lastLogIndex() - peer.matchIndex();
        this.voter = view.members().isVoter(peer.peer());
        this.appliedIndex = follower.appliedIndex();
        this.commitIndex = view.commitIndex();
    }

    /** Returns the follower's member id. */
    public ServerId id() {
        return peer.peer();
    }

    /**
     * Returns the highest index of the leader's log that the follower is known to hold durably. It
     * is 0 until the follower has acknowledged an entry or a snapshot to this leader.
     */
    public long matchIndex() {
        return peer.matchIndex();
    }

    /** Returns the number of entries in the leader's log after {@link #matchIndex}. */
    public long lag() {
        return lag;
    }

    /**
     * Returns the index that the follower last reported as applied. The leader asks once per
     * heartbeat interval while the follower has entries to apply. It is empty until the follower
     * has reported on its current connection.
     */
    public OptionalLong appliedIndex() {
        return appliedIndex < 0 ? OptionalLong.empty() : OptionalLong.of(appliedIndex);
    }

    /** Returns the number of committed entries after {@link #appliedIndex}, if that is known. */
    public OptionalLong appliedLag() {
        return appliedIndex < 0
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, commitIndex - appliedIndex));
    }

    /**
     * Returns whether the follower has responded within the minimum election timeout. A new leader
     * assumes that for its first election timeout.
     */
    public boolean isResponsive() {
        return peer.heard();
    }

    /** Returns true for a voter and false for a learner. */
    public boolean isVoter() {
        return voter;
    }

    @Override
    public String toString() {
        return (voter ? "voter " : "learner ")
                + id()
                + ": matchIndex "
                + matchIndex()
                + ", lag "
                + lag
                + (appliedLag().isPresent() ? ", appliedLag " + appliedLag().getAsLong() : "")
                + (isResponsive() ? "" : ", not responding");
    }
}
