package io.jangada.transport.internal.socket;

import io.jangada.node.internal.budget.DynamicThreshold;

import java.util.concurrent.atomic.AtomicLong;

/**
 * One link's account of the bytes that a host may queue. It has a {@link DynamicThreshold}: a queue
 * and its link together may hold only as much as is still free. A slow link so leaves room for
 * other links, and a busy group for the link's other groups. Thread-safe.
 */
public final class QueueBudget {
    private final DynamicThreshold link;

    /** All links of a host share {@code hostFreeBytes}. */
    public QueueBudget(AtomicLong hostFreeBytes) {
        this.link = new DynamicThreshold(hostFreeBytes);
    }

    /** Reserves {@code bytes} for a queue that holds {@code queuedBytes}, if there is room. */
    public boolean tryReserve(long bytes, long queuedBytes) {
        // The slack that is left must cover the queue with its new bytes.
        return link.tryTake(bytes, 2 * bytes + queuedBytes + bytes);
    }

    /** Counts bytes that cannot be refused. */
    public void reserve(long bytes) {
        link.take(bytes);
    }

    public void release(long bytes) {
        link.release(bytes);
    }
}
