package io.jangada.raft;

import io.jangada.raft.internal.Output;

/**
 * The reason why the core rejected a proposal, a read, a leadership transfer or a membership
 * change. A request rejected by {@link Output.Refuse} had no effect. The order of the constants is
 * part of the wire format.
 */
public enum Refusal {
    /** No leader is known. Retry once one is elected. */
    NO_LEADER,
    /** The leader failed or was deposed before it responded. A read may be retried. */
    LEADER_CHANGED,
    /** A leadership transfer is in progress. Retry once there is a new leader. */
    TRANSFERRING,
    /** The uncommitted bytes or the pending reads have reached their limit in {@link Settings}. */
    BUSY,
    /** The target of the transfer is not a voter, or is this server itself. */
    BAD_TRANSFEREE,
    /** Only the leader can transfer leadership or change the membership. */
    NOT_LEADER,
    /**
     * Another membership change is in progress, or the leader has not yet committed an entry of its
     * own term (Raft thesis §4.1 and its 2015 correction). Retry shortly.
     */
    CHANGE_UNDER_WAY,
    /** The current configuration is not the expected one, because another change came first. */
    CONFIGURATION_CHANGED,
    /**
     * The requested configuration is joint, has no voters, or has more than 64 servers or 64 KiB of
     * addresses. A member also gives this reason if it would add an id that was removed, or from
     * cluster version 2 on one for which its transport has no address.
     */
    BAD_CONFIGURATION,
    /**
     * A new voter must first be added as a learner and catch up (Raft thesis §4.2.1). A member also
     * gives this reason if that learner, or the target of a transfer, is behind in applying.
     */
    NOT_CAUGHT_UP,
}
