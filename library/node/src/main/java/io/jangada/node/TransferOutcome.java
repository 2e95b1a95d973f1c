package io.jangada.node;

import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;

/** The result of a leadership transfer requested with {@link Node#transferLeadership}. */
public sealed interface TransferOutcome {
    /** Another member now leads: the target, or a member that was elected meanwhile. */
    record Transferred(ServerId leader) implements TransferOutcome {}

    /**
     * The transfer did not start. This member is not the leader, a transfer is already in progress,
     * the target is not another voter, or no target was given and no other voter responds. The
     * reason is {@link Refusal#NOT_CAUGHT_UP} if the target did not apply the committed entries
     * within an election timeout.
     */
    record Refused(Refusal why) implements TransferOutcome {}

    /**
     * No member took over within a (randomized) election timeout, and this member continues ({@link
     * Reason#TIMED_OUT}); or this member stopped, and the others will elect a leader ({@link
     * Reason#STOPPED}).
     */
    record Failed(Reason why) implements TransferOutcome {}
}
