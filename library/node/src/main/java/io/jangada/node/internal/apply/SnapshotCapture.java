package io.jangada.node.internal.apply;

/**
 * The apply thread's half of a snapshot strategy: what it captures so that the log can be
 * compacted. The result goes to the driver's inbox.
 */
public sealed interface SnapshotCapture permits FullSnapshotCapture, Checkpointer {
    /** Captures the state, which is that of {@code lastApplied}, now or in a later turn. */
    void request(long lastApplied);

    /** Whether {@link #doWork} may have something to do, now or later. */
    default boolean isPending() {
        return false;
    }

    /** Continues what is pending between two batches, and returns whether it did anything. */
    default boolean doWork(long lastApplied) {
        return false;
    }

    /** Called when a snapshot has replaced the state. */
    default void onRestored() {}

    /** How long the apply thread may sleep before the next {@link #doWork}. */
    default long patience(long usualNanos) {
        return usualNanos;
    }
}
