package io.jangada.server.etcd.watch;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** One share of the {@link WatchMemory}, and how much of it is in use. Thread-safe. */
public final class WatchMemoryLimit {
    /** For how long the share counts as contended after it has lacked room. */
    private static final long CONTENDED_NANOS = 2_000_000_000L;

    private final long bytesMax;
    private final AtomicLong reservedBytes = new AtomicLong();
    private volatile long contendedUntilNanos = System.nanoTime();
    private volatile LongSupplier sharedFreeBytes = () -> Long.MAX_VALUE;

    WatchMemoryLimit(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** From now on, a reservation must also fit into these free bytes. */
    void limitTo(LongSupplier freeBytes) {
        sharedFreeBytes = freeBytes;
    }

    long bytesMax() {
        return bytesMax;
    }

    long reservedBytes() {
        return reservedBytes.get();
    }

    /** Reserves {@code bytes} if they fit. */
    public boolean tryReserve(long bytes) {
        return tryReserve(bytes, bytesMax);
    }

    /** Reserves {@code bytes} if the total then is at most {@code ceiling}. */
    boolean tryReserve(long bytes, long ceiling) {
        boolean fits = bytes <= sharedFreeBytes.getAsLong();
        if (reservedBytes.addAndGet(bytes) > ceiling || !fits) {
            release(bytes);
            markContended();
            return false;
        }
        return true;
    }

    /** Returns whether less than {@code ceiling} is reserved. */
    boolean isBelow(long ceiling) {
        boolean below = reservedBytes.get() < ceiling;
        if (!below) {
            markContended();
        }
        return below;
    }

    /** Counts memory that is already in use, even beyond the limit. */
    void reserve(long bytes) {
        reservedBytes.addAndGet(bytes);
    }

    public void release(long bytes) {
        reservedBytes.addAndGet(-bytes);
    }

    private void markContended() {
        contendedUntilNanos = System.nanoTime() + CONTENDED_NANOS;
    }

    /** Whether a call has lately found no room, so that stalled clients must give up theirs. */
    boolean isContended() {
        return System.nanoTime() - contendedUntilNanos < 0;
    }
}
