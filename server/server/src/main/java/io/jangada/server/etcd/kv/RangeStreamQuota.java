package io.jangada.server.etcd.kv;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * Limits the memory that all range streams hold together. Other calls keep the rest, so a stream
 * whose client pauses need not be reset. A stream that finds no room waits its turn, and holds
 * nothing meanwhile. Thread-safe.
 */
final class RangeStreamQuota {
    private final LongSupplier bytesMax;

    // Guarded by this.
    private final SequencedMap<Share, Long> waiters = new LinkedHashMap<>();
    private long usedBytes;

    RangeStreamQuota(LongSupplier bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * @param onGranted runs after a wait, under the quota's lock; it must only hand over
     */
    Share newShare(Runnable onGranted) {
        return new Share(onGranted);
    }

    /** Whether this much is within the limit. A larger chunk is admitted only alone. */
    boolean covers(long bytes) {
        return bytes <= bytesMax.getAsLong();
    }

    /** Lets {@code share} hold {@code bytes}, if the others leave room for that. */
    private boolean trySet(Share share, long bytes) {
        long others = usedBytes - share.bytes;
        if (bytes > share.bytes && others > 0 && !covers(others + bytes)) {
            return false;
        }
        usedBytes = others + bytes;
        share.bytes = bytes;
        return true;
    }

    private synchronized boolean resize(Share share, long bytes) {
        boolean resized = (bytes <= share.bytes || waiters.isEmpty()) && trySet(share, bytes);
        if (!resized) {
            trySet(share, 0);
            waiters.put(share, bytes);
        }
        for (var next = waiters.firstEntry();
                next != null && trySet(next.getKey(), next.getValue());
                next = waiters.firstEntry()) {
            waiters.pollFirstEntry().getKey().onGranted.run();
        }
        return resized;
    }

    /** What one stream holds. */
    final class Share {
        private final Runnable onGranted;

        // Guarded by the quota.
        private long bytes;

        private boolean closed;

        private Share(Runnable onGranted) {
            this.onGranted = onGranted;
        }

        /** Returns false if the stream must drop its chunk and wait. Shrinking always succeeds. */
        boolean resizeOrWait(long newBytes) {
            synchronized (RangeStreamQuota.this) {
                return closed || resize(this, newBytes);
            }
        }

        void close() {
            synchronized (RangeStreamQuota.this) {
                closed = true;
                waiters.remove(this);
                resize(this, 0);
            }
        }
    }
}
