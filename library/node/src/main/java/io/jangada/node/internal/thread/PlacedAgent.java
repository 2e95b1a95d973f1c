package io.jangada.node.internal.thread;

import io.jangada.node.internal.runtime.Agent;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/** An agent at its {@link Place}, which decides how it waits for its next turn. */
sealed interface PlacedAgent permits ThreadAgent, EventLoopAgent, QueuedAgent {
    /**
     * How an agent was started.
     *
     * @param threadName the name of its own thread, if it gets one
     * @param onFailure receives what the agent has thrown
     * @param failureSignal asks for a call of {@link EventLoopAgent#reportFailure}
     */
    record Spec(
            String name,
            String threadName,
            Agent agent,
            WakeSignal signal,
            long idleNanosMax,
            boolean nonBlocking,
            Consumer<Throwable> onFailure,
            Runnable failureSignal) {}

    Spec spec();

    /** Asks for the first turn. */
    void start();

    void startNoMoreTurns();

    /** Waits for a turn in progress, unless it is on {@code waiting}. */
    void awaitTurn(Thread waiting);

    /** The thread that the agent occupies now, or null. */
    @Nullable Thread occupiedThread();

    /** Whether the agent runs on an event loop, and the caller holds that loop up in a turn. */
    default boolean isCallerOnLoop() {
        return false;
    }
}
