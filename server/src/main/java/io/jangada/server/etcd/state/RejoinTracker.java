package io.jangada.server.etcd.state;

import io.jangada.node.Readiness.Cause;

import java.util.concurrent.TimeUnit;

/**
 * Tells whether a member that has started is still catching up with a cluster that serves without
 * it. One thread observes, and any may ask.
 */
final class RejoinTracker {
    /** A member that lagged at its start tends to lag again until the JVM has compiled its code. */
    static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(30);

    private boolean lagged;
    private long laggedAtNanos;
    private volatile boolean rejoining;

    /**
     * @param starting whether the member follows a leader and has not caught up since its start
     */
    void observe(Cause cause, boolean starting, long nowNanos) {
        if (starting && cause == Cause.BEHIND) {
            lagged = true;
            laggedAtNanos = nowNanos;
        }
        boolean warmingUp = lagged && nowNanos - laggedAtNanos < WARM_UP_NANOS;
        rejoining =
                cause == Cause.CATCHING_UP
                        ? starting
                        : warmingUp && (cause == Cause.NONE || cause == Cause.BEHIND);
    }

    boolean isRejoining() {
        return rejoining;
    }
}
