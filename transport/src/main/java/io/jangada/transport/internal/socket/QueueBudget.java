package io.jangada.transport.internal.socket;

import java.util.concurrent.atomic.AtomicLong;

/**
 * One link's account of the bytes that a host may queue. The threshold is dynamic, as in a switch
 * with shared buffers: a queue and its link together may hold only as much as is still free. A slow
 * link so leaves room for other links, and a busy group for the link's other groups. Thread-safe.
 */
public final class QueueBudget {
    private final AtomicLong hostFreeBytes;
    private final AtomicLong linkBytes = new AtomicLong();

    /** All links of a host share {@code hostFreeBytes}. */
    public QueueBudget(AtomicLong hostFreeBytes) {
        this.hostFreeBytes = hostFreeBytes;
    }

    /** Reserves {@code bytes} for a queue that holds {@code queuedBytes}, if there is room. */
    public boolean tryReserve(long bytes, long queuedBytes) {
        if (hostFreeBytes.addAndGet(-bytes) < linkBytes.addAndGet(bytes) + queuedBytes + bytes) {
            release(bytes);
            return false;
        }
        return true;
    }

    /** Counts bytes that cannot be refused. */
    public void reserve(long bytes) {
        release(-bytes);
    }

    public void release(long bytes) {
        linkBytes.addAndGet(-bytes);
        hostFreeBytes.addAndGet(bytes);
    }
}
