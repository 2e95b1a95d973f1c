package io.jangada.node.internal.disk;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Remembers that a full disk has refused some work, and paces the retries. Thread-safe; no method
 * waits for I/O.
 */
public final class NoSpaceBackoff {
    /** The first retry delay, which doubles up to the maximum. */
    private static final long DELAY_MIN_NANOS = 250_000_000L;

    private final LongSupplier nanoTime;
    private final long delayMaxNanos;
    private final AtomicInteger refusals;
    private long delayNanos;
    private long refusedAtNanos;
    private volatile boolean refused;
    private volatile long roomSinceNanos;

    public NoSpaceBackoff(LongSupplier nanoTime, long delayMaxNanos) {
        this(nanoTime, delayMaxNanos, new AtomicInteger());
    }

    /** Creates a backoff that adds 1 to {@code refusals} for as long as its work is refused. */
    public NoSpaceBackoff(LongSupplier nanoTime, long delayMaxNanos, AtomicInteger refusals) {
        this.refusals = refusals;
        this.nanoTime = nanoTime;
        this.delayMaxNanos = delayMaxNanos;
        this.roomSinceNanos = nanoTime.getAsLong();
    }

    public synchronized void onRefused() {
        delayNanos = refused ? Math.min(2 * delayNanos, delayMaxNanos) : DELAY_MIN_NANOS;
        refusedAtNanos = nanoTime.getAsLong();
        refusals.addAndGet(refused ? 0 : 1);
        refused = true;
    }

    public synchronized void onSucceeded() {
        if (refused) {
            roomSinceNanos = nanoTime.getAsLong();
            refused = false;
            refusals.decrementAndGet();
        }
    }

    /** Whether the last attempt found the disk full. */
    public boolean isRefused() {
        return refused;
    }

    /** The nanoseconds until the next attempt is due; 0 if it is. */
    public synchronized long nanosUntilRetry() {
        return refused ? Math.max(0, delayNanos - (nanoTime.getAsLong() - refusedAtNanos)) : 0;
    }

    /** Makes the next attempt due, because space was freed. */
    public synchronized void retryNow() {
        refusedAtNanos = nanoTime.getAsLong() - delayNanos;
    }

    /** The nanoseconds since the disk stopped refusing the work; 0 while it does. */
    public long nanosWithRoom() {
        return refused ? 0 : Math.max(0, nanoTime.getAsLong() - roomSinceNanos);
    }
}
