package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.DiskErrors;
import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Whether the log may write: its first failure, its lock and the free space. It checks these once
 * for all groups. Thread-safe.
 */
final class LogHealth {
    private static final long CHECK_INTERVAL_NANOS = 100_000_000L;

    private final Disk disk;
    private final RedoRing ring;
    private final LongSupplier nanoTime;
    private final Runnable onChange;
    private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
    private volatile long freeBytes;
    private volatile long checkedAtNanos;

    /** Calls {@code onChange} when the log fails or its space becomes low. */
    LogHealth(Disk disk, RedoRing ring, LongSupplier nanoTime, Runnable onChange) {
        this.disk = disk;
        this.ring = ring;
        this.nanoTime = nanoTime;
        this.onChange = onChange;
        freeBytes = disk.usableBytes();
        checkedAtNanos = nanoTime.getAsLong();
    }

    void checkIfDue() {
        long now = nanoTime.getAsLong();
        if (now - checkedAtNanos < CHECK_INTERVAL_NANOS || failure() != null) {
            return;
        }
        checkedAtNanos = now;
        boolean wasLow = isSpaceLow();
        freeBytes = disk.usableBytes();
        if (isSpaceLow() && !wasLow) {
            onChange.run();
        }
        try {
            disk.requireLock();
        } catch (IOException lost) {
            fail(lost);
        }
    }

    /** Stops the log for good. */
    void fail(IOException cause) {
        failure.compareAndSet(
                null,
                new IOException(
                        "the shared log has stopped: " + DiskErrors.describe(cause), cause));
        onChange.run();
    }

    @Nullable IOException failure() {
        return failure.get();
    }

    void requireHealthy() throws IOException {
        IOException cause = failure();
        if (cause != null) {
            throw new IOException(cause.getMessage(), cause);
        }
    }

    /** The free bytes, less what a checkpoint of a full log and its spill files may need. */
    long usableBytes() {
        long free = freeBytes;
        return free == Long.MAX_VALUE
                ? free
                : Math.max(0, free - ring.fileBytesMax() - ring.capacityBytes());
    }

    boolean isSpaceLow() {
        return freeBytes < 2 * ring.fileBytesMax();
    }
}
