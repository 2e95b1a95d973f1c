package io.jangada.node;

/**
 * The result of {@link Node#propose}: the state machine's result, or the reason why there is none.
 *
 * @param <R> the result type of the state machine
 */
public sealed interface Outcome<R> {
    /**
     * The command was committed and applied exactly once.
     *
     * @param index the command's index in the Raft log
     * @param result the value that this member's {@link StateMachine#apply} returned
     * @param <R> the result type of the state machine
     */
    record Applied<R>(long index, R result) implements Outcome<R> {}

    /**
     * The proposal ended without a result. <b>This does not always mean that the command was not
     * applied.</b>
     *
     * <p>If {@link Reason#mayHaveBeenApplied why.mayHaveBeenApplied()} is true, the outcome is
     * unknown: the command may have been applied already, or may be applied later. A retry is a new
     * proposal, so it may apply the command twice. Retry then only if the command is idempotent, or
     * if the state machine recognizes repeats, for example by a request id in the command. For
     * every other reason the command is never applied, and a retry is safe.
     *
     * @param <R> the result type of the state machine
     */
    record Refused<R>(Reason why) implements Outcome<R> {}
}
