package io.jangada.rocksdb;

import io.jangada.kv.engine.Table;

import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * RocksDB keeps the first and the last key of each table file in memory, and every reader of a file
 * holds the top level of its index. Both have whole keys, and the cache bounds neither. Long keys
 * are therefore refused while they make these exceed a part of the engine's memory. One thread
 * updates the limit, and any thread reads it.
 */
final class LongKeyLimit {
    /** Keys up to this length are always accepted. A file holds a thousand of them or more. */
    static final int SHORT_KEY_BYTES_MAX = 8 << 10;

    /** Longer keys end at a quarter of the limit: a compaction holds many copies of each. */
    static final int MEDIUM_KEY_BYTES_MAX = 128 << 10;

    private static final int MEMORY_DIVISOR = 24;

    private final NativeDatabase database;
    private final long bytesMax;
    private long measuredDiskBytes;
    private volatile Map<String, Long> bytesByFile = Map.of();
    private volatile long usedBytes;

    LongKeyLimit(NativeDatabase database, long memoryBytes) {
        this.database = database;
        this.bytesMax = memoryBytes / MEMORY_DIVISOR;
    }

    /**
     * @param diskBytes the size of all table files, which tells whether they have changed
     */
    void update(long diskBytes) {
        if (diskBytes == measuredDiskBytes || !database.tryAcquire()) {
            return;
        }
        try {
            Map<String, Long> live = new HashMap<>();
            for (LevelMetaData level :
                    database.db.getColumnFamilyMetaData(database.family(Table.KEYS)).levels()) {
                for (SstFileMetaData file : level.files()) {
                    Long known = bytesByFile.get(file.fileName());
                    live.put(file.fileName(), known == null ? measure(file) : known);
                }
            }
            bytesByFile = live;
            usedBytes = live.values().stream().mapToLong(Long::longValue).sum();
            measuredDiskBytes = diskBytes;
        } finally {
            database.release();
        }
    }

    private long measure(SstFileMetaData file) {
        long bytes = (long) file.smallestKey().length + file.largestKey().length;
        try {
            return bytes
                    + TableVerifier.properties(
                                    Path.of(database.directory.toString(), file.fileName()))
                            .getTopLevelIndexSize();
        } catch (RocksDBException unreadable) {
            return bytes; // A compaction has deleted the file, or scrubbing will report it.
        }
    }

    /**
     * Returns whether the files have more than a few long keys at their ends or in their indexes.
     */
    boolean hasManyLongKeys() {
        return bytesByFile.values().stream()
                        .mapToLong(Long::longValue)
                        .filter(bytes -> bytes > 2 * SHORT_KEY_BYTES_MAX)
                        .sum()
                > bytesMax / 16;
    }

    int keyBytesMax() {
        if (usedBytes > bytesMax) {
            return SHORT_KEY_BYTES_MAX;
        }
        return usedBytes > bytesMax / 4 ? MEDIUM_KEY_BYTES_MAX : Integer.MAX_VALUE;
    }
}
