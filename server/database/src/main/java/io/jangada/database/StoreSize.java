package io.jangada.database;

/**
 * Adds up the size of a store from its versions, without building it. Not thread-safe.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class StoreSize {
    /** What a version or a lease counts against the quota, beyond its key and value. */
    private static final long QUOTA_OVERHEAD_BYTES = 256;

    private long quotaBytes;
    private long dataBytes;

    /** Counts a version or a tombstone. */
    public void addVersion(int keyBytes, int valueBytes, boolean isNewestOfKey) {
        quotaBytes += QUOTA_OVERHEAD_BYTES + keyBytes + valueBytes;
        dataBytes += (isNewestOfKey ? keyBytes : 0L) + valueBytes;
    }

    /** Counts leases. */
    public void addLeases(long count) {
        quotaBytes += QUOTA_OVERHEAD_BYTES * count;
    }

    /** The {@link io.jangada.kv.store.Store#bytes} of the store. */
    public long quotaBytes() {
        return quotaBytes;
    }

    /** The size of the distinct keys and of all values. A snapshot of the store is larger. */
    public long dataBytes() {
        return dataBytes;
    }
}
