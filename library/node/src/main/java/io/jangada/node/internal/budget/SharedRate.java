package io.jangada.node.internal.budget;

import org.jspecify.annotations.Nullable;

/**
 * A rate limit for background I/O that many members share. Each books a time for its next step, so
 * they take turns, and a member that waits does not poll. Thread-safe.
 */
public final class SharedRate {
    /** A smaller step still costs system calls and a seek. */
    static final long STEP_BYTES_MIN = 32 << 10;

    private static final long BURST_NANOS = 100_000_000;
    private static final double NANOS_PER_SECOND = 1e9;

    private final long bytesPerSecond;
    private boolean started;
    private long freeAtNanos;

    SharedRate(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    private synchronized long book(long now, long bytes) {
        if (!started || now - freeAtNanos > BURST_NANOS) {
            started = true;
            freeAtNanos = now - BURST_NANOS;
        }
        freeAtNanos += (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
        return freeAtNanos;
    }

    /** One part's use of the rate, owned by that part. Each step pays for the one before it. */
    public static final class Share {
        private final @Nullable SharedRate rate;
        private long owedBytes;
        private boolean booked;
        private long dueNanos;

        /** Without a rate, every step is due at once. */
        Share(@Nullable SharedRate rate) {
            this.rate = rate;
        }

        /** Books the next step unless it is booked, and returns whether its time has come. */
        public boolean tryAcquire(long now) {
            if (rate != null && !booked) {
                booked = true;
                dueNanos = rate.book(now, Math.max(STEP_BYTES_MIN, owedBytes));
                owedBytes = 0;
            }
            return waitNanos(now) == 0;
        }

        /** The time until the booked step; 0 if it is due, or if none is booked. */
        public long waitNanos(long now) {
            return booked ? Math.max(0, dueNanos - now) : 0;
        }

        /** Ends the step, which has moved {@code bytes}. */
        public void consume(long bytes) {
            booked = false;
            owedBytes += bytes;
        }

        /** Like {@link #consume}, but small pieces add up to one step. */
        public void consumePiece(long bytes) {
            owedBytes += bytes;
            booked &= owedBytes < STEP_BYTES_MIN;
        }
    }
}
