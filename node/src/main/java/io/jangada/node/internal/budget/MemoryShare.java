package io.jangada.node.internal.budget;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicLong;

/**
 * What one member has taken from a pool of bytes that it shares with others. It may hold as much as
 * the pool still has free, so one member gets half of the pool, and n greedy ones leave a part in n
 * + 1 for the next. Thread-safe; concurrent callers may each overdraw the pool by one item.
 */
public final class MemoryShare {
    /** What a member may hold even if the pool is exhausted. */
    static final long MINIMUM_BYTES = 8 << 10;

    /** Has no pool, and counts nothing. */
    public static final MemoryShare UNLIMITED = new MemoryShare(null);

    private final @Nullable AtomicLong poolFreeBytes;

    // Written under this object's lock.
    private volatile long usedBytes;
    private volatile boolean closed;

    MemoryShare(@Nullable AtomicLong poolFreeBytes) {
        this.poolFreeBytes = poolFreeBytes;
    }

    public boolean isShared() {
        return poolFreeBytes != null;
    }

    /** The bytes that the member may still take; negative if it holds more than its share. */
    public long roomBytes() {
        if (poolFreeBytes == null) {
            return Long.MAX_VALUE;
        }
        long used = usedBytes;
        return Math.max(MINIMUM_BYTES - used, (poolFreeBytes.get() - used) / 2);
    }

    /** Whether an item fits. A member's only item may have any size, unless the pool is empty. */
    public boolean hasRoomFor(long bytes) {
        return poolFreeBytes == null
                || (!closed
                        && (bytes <= roomBytes() || (usedBytes == 0 && poolFreeBytes.get() > 0)));
    }

    /** Counts bytes that the member holds, whether or not they fit. */
    public void charge(long bytes) {
        if (poolFreeBytes != null && bytes != 0) {
            synchronized (this) {
                if (!closed) {
                    usedBytes += bytes;
                    poolFreeBytes.addAndGet(-bytes);
                }
            }
        }
    }

    public void release(long bytes) {
        charge(-bytes);
    }

    /** Returns everything to the pool. Later charges and releases have no effect. */
    synchronized void close() {
        release(usedBytes);
        closed = true;
    }
}
