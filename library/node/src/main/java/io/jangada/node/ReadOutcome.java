package io.jangada.node;

/** The result of {@link Node#read} or {@link Node#awaitApplied}. */
public sealed interface ReadOutcome {
    /**
     * All entries up to {@code index} are applied. After {@link Node#read}, a read of this member's
     * state machine is linearizable from now on.
     */
    record Ready(long index) implements ReadOutcome {}

    /** The state machine may be stale. Retrying is safe, on this member or another. */
    record Refused(Reason why) implements ReadOutcome {}
}
