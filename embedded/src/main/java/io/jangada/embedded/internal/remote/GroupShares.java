package io.jangada.embedded.internal.remote;

import java.util.HashMap;
import java.util.Map;

/**
 * Divides the memory for pending requests between groups. A group takes more only while it holds
 * less than is free, so one that is stuck leaves room for the others. Thread-safe.
 */
public final class GroupShares {
    private final Map<Long, Long> heldBytes = new HashMap<>();
    private long freeBytes;

    public GroupShares(long bytes) {
        this.freeBytes = bytes;
    }

    public synchronized boolean tryAcquire(long group, long bytes) {
        long held = heldBytes.getOrDefault(group, 0L);
        if (bytes > freeBytes || (group != ClientRequest.NO_GROUP && held + bytes > freeBytes)) {
            return false;
        }
        heldBytes.put(group, held + bytes);
        freeBytes -= bytes;
        return true;
    }

    public synchronized void release(long group, long bytes) {
        heldBytes.merge(group, -bytes, Long::sum);
        heldBytes.remove(group, 0L);
        freeBytes += bytes;
    }
}
