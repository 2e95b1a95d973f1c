package io.jangada.client.internal.retry;

import java.util.Arrays;

/**
 * Selects the endpoint for each attempt: round-robin, skipping endpoints that failed recently. A
 * failed endpoint is skipped for a backoff that doubles with each further failure. If all endpoints
 * are backing off, the one whose backoff ends first is used anyway.
 *
 * <p>Thread-safe: all calls of a client share one instance. Its methods hold the monitor briefly
 * and call no other code.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class Endpoints {

    /** The backoff after an endpoint's first failure. */
    static final long BACKOFF_NANOS_MIN = 50_000_000;

    /** The longest backoff, before jitter. */
    static final long BACKOFF_NANOS_MAX = 3_200_000_000L;

    private final int[] failures;
    private final long[] backoffEndNanos;
    private int cursor;

    /**
     * Creates a selector.
     *
     * @param count the number of endpoints, at least 1; they are numbered from 0
     * @param first the endpoint for the first call
     */
    public Endpoints(int count, int first) {
        if (count < 1 || first < 0 || first >= count) {
            throw new IllegalArgumentException(
                    "count must be positive and first must be in [0, count), were count="
                            + count
                            + " first="
                            + first);
        }
        failures = new int[count];
        backoffEndNanos = new long[count];
        cursor = first;
    }

    /** Returns the number of endpoints. */
    public int count() {
        return failures.length;
    }

    /**
     * Returns the endpoint for the next attempt and advances the rotation.
     *
     * @param nowNanos a monotonic time in nanoseconds
     */
    public synchronized int next(long nowNanos) {
        int best = cursor;
        for (int i = 0; i < count(); i++) {
            int candidate = (cursor + i) % count();
            if (remainingBackoffNanos(candidate, nowNanos)
                    < remainingBackoffNanos(best, nowNanos)) {
                best = candidate;
            }
        }
        cursor = (best + 1) % count();
        return best;
    }

    /**
     * Records that an endpoint did not respond, and starts its backoff.
     *
     * @param nowNanos a monotonic time in nanoseconds
     * @param jitter a random number in [0, 1), for jitter
     */
    public synchronized void failed(int endpoint, long nowNanos, double jitter) {
        int doublings = Math.min(failures[endpoint]++, 10);
        long backoffNanos = Math.min(BACKOFF_NANOS_MAX, BACKOFF_NANOS_MIN << doublings);
        backoffEndNanos[endpoint] = nowNanos + (long) (backoffNanos * (0.5 + jitter));
    }

    /** Records that an endpoint responded, even if with an error, and ends its backoff. */
    public synchronized void answered(int endpoint) {
        failures[endpoint] = 0;
    }

    /** Returns the endpoint's remaining backoff, or 0. */
    private long remainingBackoffNanos(int endpoint, long nowNanos) {
        return failures[endpoint] == 0 ? 0 : Math.max(0, backoffEndNanos[endpoint] - nowNanos);
    }

    @Override
    public synchronized String toString() {
        return "Endpoints" + Arrays.toString(failures) + " turn " + cursor;
    }
}
