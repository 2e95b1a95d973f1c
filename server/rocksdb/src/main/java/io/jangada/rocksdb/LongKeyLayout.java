package io.jangada.rocksdb;

import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;

import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;

import java.lang.System.Logger.Level;
import java.lang.reflect.Constructor;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Changes the layout of new files of {@link Table#KEYS} once the engine has met many long keys,
 * until it is closed. Thread-safe.
 *
 * <p>A long key fills a partition of an index by itself, and a flush or a compaction holds several
 * copies of each partition outside the cache. An index without partitions stores a prefix that
 * neighbouring keys share once for many of them. Files are small, which bounds that index, but hold
 * enough keys that their first and last ones are a small part of all.
 */
final class LongKeyLayout {
    private static final System.Logger LOG = System.getLogger(LongKeyLayout.class.getName());

    /** Fewer bytes of long keys than this part of the memory do no harm in the usual layout. */
    private static final int HARMLESS_DIVISOR = 48;

    private static final int FILE_DIVISOR = 6;
    private static final int KEYS_PER_FILE = 64;
    private static final long FILE_BYTES_MAX = 128L << 20;

    /** The copies of a key that a flushed file costs: its bounds, and a compaction's input. */
    private static final int FLUSHED_FILE_KEYS = 12;

    // RocksDB's defaults for the flushed files at which it compacts, and at which writes wait.
    private static final int COMPACTION_TRIGGER_FILES = 4;
    private static final int FLUSHED_FILES_MAX = 36;

    /** Every release reads both layouts, because a file names its own. */
    private static final String TABLE_FORMAT =
            "{index_type=kBinarySearch;partition_filters=false;index_block_restart_interval=64;"
                    + "index_shortening=kShortenSeparatorsAndSuccessor}";

    private final NativeDatabase database;
    private final ReadLimiter readLimiter;
    private final long memoryBytes;
    private long unflushedBytes;
    private int longestKeyBytes;

    /** The length for which the layout was chosen, or 0 for the usual layout. */
    private int layoutKeyBytes;

    LongKeyLayout(NativeDatabase database, ReadLimiter readLimiter, long memoryBytes) {
        this.readLimiter = readLimiter;
        this.database = database;
        this.memoryBytes = memoryBytes;
    }

    void beforeWrite(WriteBatch batch) {
        if (hasLongKey(batch)) {
            batch.writes().stream()
                    .mapToInt(write -> write.table() == Table.KEYS ? write.key().length : 0)
                    .filter(keyBytes -> keyBytes > LongKeyLimit.SHORT_KEY_BYTES_MAX)
                    .forEach(this::addUnflushed);
        }
    }

    /**
     * Deletes two absent keys around all others before a batch with an oversized key. Their
     * tombstones become the bounds of the flushed file, of which RocksDB makes many copies. The
     * writer calls this, and has acquired the database.
     */
    void shortenFileBounds(WriteBatch batch) throws RocksDBException {
        if (!readLimiter.isSerial() || !hasLongKey(batch)) {
            return;
        }
        for (byte[] bound : new byte[][] {{}, {(byte) 0xff}}) {
            if (database.db.get(database.family(Table.KEYS), database.reading, bound) == null) {
                database.db.delete(database.family(Table.KEYS), database.writing, bound);
            }
        }
    }

    private static boolean hasLongKey(WriteBatch batch) {
        return batch.longestKey(Table.KEYS) > LongKeyLimit.SHORT_KEY_BYTES_MAX;
    }

    private synchronized void addUnflushed(int keyBytes) {
        unflushedBytes += keyBytes;
        onLongKeys(unflushedBytes, keyBytes);
    }

    synchronized void onFlushed() {
        unflushedBytes = 0;
    }

    /** Takes note of long keys that take {@code bytes} of memory, and of the longest one. */
    synchronized void onLongKeys(long bytes, int keyBytes) {
        readLimiter.observeKey(keyBytes);
        longestKeyBytes = Math.max(longestKeyBytes, keyBytes);
        boolean outdated =
                layoutKeyBytes == 0
                        ? bytes > memoryBytes / HARMLESS_DIVISOR
                        : longestKeyBytes - layoutKeyBytes > layoutKeyBytes / 2;
        if (!outdated || !database.tryAcquire()) {
            return;
        }
        layoutKeyBytes = Math.max(longestKeyBytes, LongKeyLimit.SHORT_KEY_BYTES_MAX);
        try {
            database.db.setOptions(database.family(Table.KEYS), toOptions(settings()));
        } catch (RocksDBException | ReflectiveOperationException error) {
            LOG.log(
                    Level.WARNING,
                    "cannot save the layout for long keys in "
                            + database.directory
                            + ": "
                            + error.getMessage());
        } finally {
            database.release();
        }
    }

    /** The size at which a compaction ends a file, including its index. */
    synchronized long fileBytes() {
        long forKeys = (long) KEYS_PER_FILE * layoutKeyBytes;
        return Math.min(Math.max(memoryBytes / FILE_DIVISOR, forKeys), FILE_BYTES_MAX);
    }

    /** The flushed files at which writes wait for a compaction. */
    synchronized int flushedFilesMax() {
        long affordable = memoryBytes / FLUSHED_FILE_KEYS / Math.max(1, layoutKeyBytes);
        return Math.clamp(affordable, 2, FLUSHED_FILES_MAX);
    }

    private Map<String, Object> settings() {
        int flushedFiles = flushedFilesMax();
        return Map.of(
                "block_based_table_factory", TABLE_FORMAT,
                "write_buffer_size", Math.min(memoryBytes / FILE_DIVISOR, fileBytes()),
                "target_file_size_base", fileBytes(),
                "max_bytes_for_level_base", fileBytes(),
                "level0_file_num_compaction_trigger",
                        Math.min(flushedFiles, COMPACTION_TRIGGER_FILES),
                "level0_slowdown_writes_trigger", flushedFiles,
                "level0_stop_writes_trigger", flushedFiles);
    }

    /** RocksDB lets the table format change while it runs, but its Java builder has no method. */
    private static MutableColumnFamilyOptions toOptions(Map<String, Object> settings)
            throws ReflectiveOperationException {
        Constructor<MutableColumnFamilyOptions> constructor =
                MutableColumnFamilyOptions.class.getDeclaredConstructor(
                        String[].class, String[].class);
        constructor.setAccessible(true);
        String[] names = settings.keySet().toArray(String[]::new);
        String[] values =
                Stream.of(names).map(name -> "" + settings.get(name)).toArray(String[]::new);
        return constructor.newInstance(names, values);
    }
}
