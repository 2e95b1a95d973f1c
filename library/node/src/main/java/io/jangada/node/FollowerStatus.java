package io.jangada.node;

import io.jangada.raft.ServerId;

import java.util.OptionalLong;

/** The leader's view of one other member at one moment; see {@link Node#followers}. Immutable. */
public final class FollowerStatus {
    private final ServerId id;
    private final long matchIndex;
    private final boolean responsive;
    private final long lag;
    private final boolean voter;
    private final long appliedIndex;
    private final long commitIndex;

    /**
     * The leader creates these; an application only reads them.
     *
     * @param appliedIndex negative if the follower has not reported it
     * @param commitIndex the leader's
     */
    public FollowerStatus(
            ServerId id,
            long matchIndex,
            long lag,
            boolean responsive,
            boolean voter,
            long appliedIndex,
            long commitIndex) {
        this.id = id;
        this.matchIndex = matchIndex;
        this.lag = lag;
        this.responsive = responsive;
        this.voter = voter;
        this.appliedIndex = appliedIndex;
        this.commitIndex = commitIndex;
    }

    /** Returns the follower's member id. */
    public ServerId id() {
        return id;
    }

    /**
     * Returns the highest index of the leader's log that the follower is known to hold durably. It
     * is 0 until the follower has acknowledged an entry or a snapshot to this leader.
     */
    public long matchIndex() {
        return matchIndex;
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
        return responsive;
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
