package io.jangada.node.internal.thread;

import io.jangada.node.internal.runtime.Part;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/** A part at its {@link Place}, which decides how it waits for its next turn. */
sealed interface PlacedPart permits ThreadPart, EventLoopPart, QueuedPart {
    /**
     * How a part was started.
     *
     * @param threadName the name of its own thread, if it gets one
     * @param onFailure receives what the part has thrown
     * @param failureSignal asks for a call of {@link EventLoopPart#reportFailure}
     */
    record Spec(
            String name,
            String threadName,
            Part part,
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

    /** The thread that the part occupies now, or null. */
    @Nullable Thread occupiedThread();

    /** Whether the part runs on an event loop, and the caller holds that loop up in a turn. */
    default boolean isCallerOnLoop() {
        return false;
    }
}
