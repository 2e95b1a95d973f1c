package io.jangada.server.etcd.state;

import java.util.concurrent.TimeUnit;

/**
 * Tracks whether a member is still starting: it does not serve yet, but it keeps making progress.
 * One thread observes, and any may ask.
 */
final class StartupProgress {
    /** Below the timeout of etcdctl's dial, so a member that is stuck from its start reports it. */
    static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    /** Below the 20 s after which gRPC gives up a connection attempt. */
    static final long TOTAL_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    private boolean observed;
    private long startNanos;
    private long progressNanos;
    private long highestPosition;
    private volatile boolean starting = true;

    /**
     * @param settled whether the member can take calls, or has a fault to report
     * @param position any number that grows while the member catches up
     */
    void observe(boolean settled, long position, long nowNanos) {
        if (!observed) {
            startNanos = nowNanos;
        }
        if (!observed || position > highestPosition) {
            highestPosition = position;
            progressNanos = nowNanos;
        }
        observed = true;
        if (settled
                || nowNanos - progressNanos >= STALL_NANOS
                || nowNanos - startNanos >= TOTAL_NANOS_MAX) {
            starting = false;
        }
    }

    /** Once false, this stays false. */
    boolean isStarting() {
        return starting;
    }
}
