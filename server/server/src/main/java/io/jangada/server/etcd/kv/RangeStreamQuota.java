package io.jangada.server.etcd.kv;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Limits the memory that all range streams hold together. Other calls keep the rest, so a stream
 * whose client pauses need not be reset. A stream that finds no room waits its turn, and holds
 * nothing meanwhile. Thread-safe.
 */
final class RangeStreamQuota {
    private final LongSupplier bytesMax;

    // Guarded by this.
    private final LinkedHashSet<Share> waiters = new LinkedHashSet<>();
    private long usedBytes;

    RangeStreamQuota(LongSupplier bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * @param onGranted runs after a wait, on the thread that has made room; it must not block
     */
    Share newShare(Runnable onGranted) {
        return new Share(onGranted);
    }

    /** Whether this much is within the limit. A larger chunk is admitted only alone. */
    boolean covers(long bytes) {
        return bytes <= bytesMax.getAsLong();
    }

    private boolean fits(long growthBytes, long heldBytes) {
        return usedBytes == heldBytes || covers(usedBytes + growthBytes);
    }

    private List<Share> serveWaiters() {
        List<Share> granted = new ArrayList<>();
        for (Iterator<Share> queue = waiters.iterator(); queue.hasNext(); ) {
            Share next = queue.next();
            if (!fits(next.wantedBytes, 0)) {
                break;
            }
            queue.remove();
            next.set(next.wantedBytes);
            granted.add(next);
        }
        return granted;
    }

    /** What one stream holds. */
    final class Share {
        private final Runnable onGranted;

        // Guarded by the quota.
        private long bytes;
        private long wantedBytes;
        private boolean closed;

        private Share(Runnable onGranted) {
            this.onGranted = onGranted;
        }

        /** Returns false if the stream must drop its chunk and wait. Shrinking always succeeds. */
        boolean resizeOrWait(long newBytes) {
            boolean resized;
            List<Share> granted;
            synchronized (RangeStreamQuota.this) {
                resized =
                        closed
                                || newBytes <= bytes
                                || (waiters.isEmpty() && fits(newBytes - bytes, bytes));
                set(resized && !closed ? newBytes : 0);
                if (!resized) {
                    wantedBytes = newBytes;
                    waiters.add(this);
                }
                granted = serveWaiters();
            }
            granted.forEach(share -> share.onGranted.run());
            return resized;
        }

        void close() {
            synchronized (RangeStreamQuota.this) {
                closed = true;
                waiters.remove(this);
            }
            resizeOrWait(0);
        }

        private void set(long newBytes) {
            usedBytes += newBytes - bytes;
            bytes = newBytes;
        }
    }
}
