package io.jangada.node;

/** The result of {@link Node#saveSnapshot}. */
public sealed interface SaveSnapshotOutcome {
    /** A new snapshot of the state after all entries up to {@code index} is durable. */
    record Saved(long index) implements SaveSnapshotOutcome {}

    /**
     * Nothing was written, because the durable snapshot at {@code index} already contains every
     * applied entry. The index is 0 if the member has no snapshot and has applied nothing.
     */
    record UpToDate(long index) implements SaveSnapshotOutcome {}

    /** The state machine does not support snapshots. */
    record Unsupported() implements SaveSnapshotOutcome {}

    /**
     * No new snapshot is known to be durable; the previous one and the log are intact.
     *
     * @param why {@link Reason#NO_SPACE} if it did not fit on the disk, {@link Reason#BEHIND} if
     *     the member has yet to receive its first configuration or a replacement for a lost
     *     snapshot, {@link Reason#BUSY} if 16 calls are pending or the state machine threw (see
     *     {@link NodeMetrics#lastSnapshotFailure}), {@link Reason#TIMED_OUT} (a write that has
     *     started continues) or {@link Reason#STOPPED}
     */
    record Refused(Reason why) implements SaveSnapshotOutcome {}
}
