package io.jangada.node;

import io.jangada.raft.Refusal;

/** The result of a membership change requested with {@link Node#changeMembers}. */
public sealed interface ChangeOutcome {
    /** The requested configuration is committed and in effect. */
    record Changed() implements ChangeOutcome {}

    /** The leader rejected the change, and the configuration is unchanged. */
    record Refused(Refusal why) implements ChangeOutcome {}

    /**
     * The change was not confirmed: no leader is known, too many changes are pending, the leader
     * did not respond in time or lost its leadership, or this member stopped. If {@link
     * Reason#mayHaveBeenApplied} is true, the change may still take effect, so check {@link
     * Node#members} before retrying.
     */
    record Unknown(Reason why) implements ChangeOutcome {}
}
