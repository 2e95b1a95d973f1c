package io.jangada.bench.load;

import java.util.concurrent.TimeUnit;

/**
 * Tracks the longest time in which no client received an acknowledgement. Times are nanoseconds of
 * one clock. Thread-safe, because each client is a thread.
 */
public final class WritePauseTracker {
    private long last;
    private long longest;
    private long count;

    /** Starts measuring at {@code now} and discards earlier pauses. */
    public synchronized void begin(long now) {
        last = now;
        longest = 0;
    }

    /**
     * Records an acknowledgement. Threads may arrive in a different order than they read the clock.
     */
    public synchronized void recordAcknowledgement(long now) {
        longest = Math.max(longest, now - last);
        last = Math.max(last, now);
        count++;
    }

    /**
     * Returns and resets the longest pause, in milliseconds. A pause in progress counts towards the
     * next call.
     */
    public synchronized double takeLongestMillis() {
        double millis = (double) longest / TimeUnit.MILLISECONDS.toNanos(1);
        longest = 0;
        return millis;
    }

    /** Returns the number of acknowledgements so far. */
    public synchronized long count() {
        return count;
    }
}
