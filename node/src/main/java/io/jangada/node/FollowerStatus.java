package io.jangada.node;

import io.jangada.raft.PeerStatus;
import io.jangada.raft.ServerId;

/** The leader's view of one other member at one moment; see {@link Node#followers}. Immutable. */
public final class FollowerStatus {
    private final PeerStatus peer;
    private final long lag;
    private final boolean voter;

    FollowerStatus(PeerStatus peer, long lastLogIndex, boolean voter) {
        this.peer = peer;
        this.lag = lastLogIndex - peer.matchIndex();
        this.voter = voter;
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
                + (isResponsive() ? "" : ", not responding");
    }
}
