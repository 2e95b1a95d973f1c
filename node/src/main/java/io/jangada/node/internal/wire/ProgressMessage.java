package io.jangada.node.internal.wire;

/** A message by which a leader learns how far a follower has applied. */
public sealed interface ProgressMessage {
    /** The term of the leader that asks. */
    long term();

    /** The number of the request. It rises within a term. */
    long sequence();

    record Request(long term, long sequence) implements ProgressMessage {}

    /** {@code behind} is whether the sender applies too slowly to lead. */
    record Report(long term, long sequence, long appliedIndex, boolean behind)
            implements ProgressMessage {}

    /** The sender runs release 0.5.0 or older, which reports no progress. */
    record Unsupported(long term, long sequence) implements ProgressMessage {}
}
