package io.jangada.embedded;

/**
 * Why a request failed. The reason alone does not say whether a command was applied; its {@link
 * RaftOutcome} does.
 */
public enum FailureReason {
    /**
     * A limit on pending requests is reached, or the state machine threw in a snapshot. Retry after
     * a pause.
     */
    BUSY,
    /** No leader was known in time. Retry, and check that a majority is running and connected. */
    NO_LEADER,
    /** This member lags behind the leader. Retry on another member. */
    BEHIND,
    /** This member's disk is full. Retry on another member. */
    NO_SPACE,
    /** The request did not complete in time. */
    TIMED_OUT,
    /**
     * This member no longer takes part in the cluster: it was closed or removed, it has failed, or
     * its peers refuse its data directory. Use another member.
     */
    STOPPED,
    /** The command is larger than {@link RaftNodeBuilder#commandBytesMax}. */
    TOO_LARGE,
    /** The session has expired or was closed. Open a new one. */
    SESSION_EXPIRED,
    /** The state machine or the member lacks the feature. */
    UNSUPPORTED,
    /**
     * The request conflicts with the cluster's state, such as the removal of the last voter, or its
     * command does not fit the state machine's codec.
     */
    INVALID,
    /**
     * No member has the events after a subscription's position. Read the state again, and subscribe
     * from there.
     */
    EVENTS_LOST
}
