package io.jangada.node;

import io.jangada.node.session.SessionError;
import io.jangada.raft.Bytes;

/**
 * The result of one attempt of a request in a client session; see {@link
 * Node#propose(io.jangada.node.session.RequestId, Bytes)}.
 *
 * <p>{@link Applied} and {@link ResponseUnavailable} settle the request. {@link Rejected} and
 * {@link Failed} describe only this attempt: once an attempt has failed with a reason that {@link
 * Reason#mayHaveBeenApplied may have been applied}, the request's outcome stays unknown through
 * both.
 *
 * @param <R> the result type of the state machine
 */
public sealed interface SessionOutcome<R> {
    /**
     * The command was applied exactly once.
     *
     * @param index the log index at which it was applied, which is the same for every attempt
     * @param repeated true if another attempt applied it, and the result comes from the cache
     * @param <R> the result type of the state machine
     */
    record Applied<R>(long index, R result, boolean repeated) implements SessionOutcome<R> {}

    /**
     * Another attempt applied the command, exactly once, but its response is not cached: it was too
     * large, newer responses have displaced it, or the codec failed.
     *
     * @param index the log index at which the command was applied
     * @param summary what {@link io.jangada.node.session.ResultCodec#summarize} returned; empty if
     *     that failed, or if a {@link DurableStateMachine} no longer had the result at a restart
     * @param <R> the result type of the state machine
     */
    record ResponseUnavailable<R>(long index, Bytes summary) implements SessionOutcome<R> {}

    /**
     * This attempt did not run the command, and repeating it does not help.
     *
     * @param <R> the result type of the state machine
     */
    record Rejected<R>(SessionError error) implements SessionOutcome<R> {}

    /**
     * This attempt got no answer. Retrying with the same id, at any member, is always safe. A
     * reason such as {@link Reason#BUSY} says that this attempt had no effect, but an earlier one
     * may have had.
     *
     * @param <R> the result type of the state machine
     */
    record Failed<R>(Reason reason) implements SessionOutcome<R> {}
}
