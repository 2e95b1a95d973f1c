package io.jangada.node;

/** The result of a snapshot request made with {@link Node#snapshot}. */
public sealed interface ImageOutcome {
    /** A snapshot of the state after all entries up to {@code index}. The caller must close it. */
    record Taken(long index, Image image) implements ImageOutcome {}

    /** The state machine does not support snapshots. */
    record None() implements ImageOutcome {}

    /**
     * No snapshot was taken.
     *
     * @param why {@link Reason#BUSY} if 16 calls are pending or the state machine threw (see {@link
     *     NodeMetrics#lastSnapshotFailure}), {@link Reason#BEHIND} if a durable state machine is
     *     ahead of the member, {@link Reason#TIMED_OUT} or {@link Reason#STOPPED}
     */
    record Refused(Reason why) implements ImageOutcome {}
}
