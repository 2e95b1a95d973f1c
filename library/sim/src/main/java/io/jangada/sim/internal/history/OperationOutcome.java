package io.jangada.sim.internal.history;

/** The outcome of an operation, as its client saw it. */
public sealed interface OperationOutcome {
    /** The client received a response at time {@code at}. */
    record Answered(long at, Response response) implements OperationOutcome {}

    /**
     * The outcome is unknown: the operation takes effect at any time after its invocation, or
     * never.
     */
    record Unknown() implements OperationOutcome {}

    /** The operation was rejected: it had no effect and never will. */
    record Failed() implements OperationOutcome {}
}
