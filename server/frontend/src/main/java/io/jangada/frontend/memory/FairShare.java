package io.jangada.frontend.memory;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides how much of a limit's headroom one connection's calls may use. Each limit that refuses
 * calls has such headroom. The more calls a connection has in flight, the earlier it must stop
 * filling it, so that there is always room left for connections with fewer. Thread-safe.
 */
final class FairShare {
    /** A connection with more calls in flight gets no headroom. */
    static final int CALLS_MAX = 4;

    private final AtomicInteger calls = new AtomicInteger();
    private volatile boolean established;

    void beginCall() {
        calls.incrementAndGet();
    }

    void endCall(boolean admitted) {
        calls.decrementAndGet();
        if (admitted && !established) {
            established = true;
        }
    }

    /**
     * Returns the level up to which a call in flight may fill {@code headroom}. A new connection
     * counts one call more, because a client can spread a flood over new connections.
     */
    long of(long headroom) {
        int count = Math.max(1, calls.get());
        return count > CALLS_MAX ? 0 : headroom / (established ? count : count + 1);
    }
}
