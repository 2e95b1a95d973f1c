package io.jangada.sim.internal.history;

import org.jspecify.annotations.Nullable;

/**
 * The sequential specification that a history is checked against. Its states are immutable values.
 */
interface SequentialSpec<S> {
    /** Returns the initial state. */
    S initialState();

    /**
     * Returns the state after the operation takes effect, which is the same state if it changes
     * nothing. Returns null if the operation's response is impossible in {@code state}.
     */
    @Nullable S next(S state, ClientOperation operation);
}
