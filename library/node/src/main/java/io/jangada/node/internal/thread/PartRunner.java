package io.jangada.node.internal.thread;

import io.jangada.node.internal.runtime.Part;

import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Gives turns to the parts of one member. Turns of one part never overlap. */
public interface PartRunner {
    /**
     * Runs {@code part} until {@link #stop}. After a turn without work, the next is due when {@code
     * signal} is raised, or after the part's {@linkplain Part#patience idle time}.
     */
    void start(String partName, Part part, WakeSignal signal, long idleNanosMax);

    /** Like {@link #start}, for a part that waits for nothing, and so may share an event loop. */
    default void startNonBlocking(
            String partName, Part part, WakeSignal signal, long idleNanosMax) {
        start(partName, part, signal, idleNanosMax);
    }

    /**
     * Reports the failed parts that have no thread of their own to do so. The watchdog calls it
     * periodically.
     */
    default void reportFailures() {}

    /**
     * Sets what asks for an early {@link #reportFailures}. Call it before {@link
     * #startNonBlocking}.
     */
    default void setFailureSignal(Runnable signal) {}

    /**
     * Returns a source of the current stack of a part given to {@link #start}. Any thread may use
     * it.
     */
    Supplier<List<StackTraceElement>> stackOf(String partName);

    /** Starts no more turns, and waits for those in progress, except one on {@code waiting}. */
    void stop(Thread waiting);

    /** Runs the member's shutdown, which may block, and waits for it at most {@code waitNanos}. */
    void runShutdown(Runnable shutdown, long waitNanos);

    /**
     * Returns an exception with the name and the stack of the thread that holds up the shutdown.
     */
    TimeoutException describeStuck();

    /** Whether the caller is in the turn of a part on the event loop, and so holds the loop up. */
    default boolean isInTurn() {
        return false;
    }
}
