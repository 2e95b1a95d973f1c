package io.jangada.rocksdb;

import io.jangada.kv.engine.Table;

import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBufferManager;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;

/**
 * The settings and the native memory that all engines of a directory share. One block cache holds
 * data, indexes and filters, and the write buffers are charged to it.
 */
final class RocksDbOptions implements AutoCloseable {

    /** Fixed, because a checkpoint may go to a member with an older RocksDB. */
    private static final int TABLE_FORMAT_VERSION = 6;

    private static final long KEY_FILE_BYTES = 16L << 20;

    private static final long SMALL_ENGINE_BYTES = 48L << 20;
    private static final long FOUR_SHARDS_BYTES_MIN = 256L << 20;
    private static final int OPEN_FILES_MAX = 256;
    private static final long WRITE_BUFFER_BYTES_MAX = 128L << 20;

    /** Bounds the extra disk space that one compaction takes. */
    static final long COMPACTION_BYTES_MAX = 256L << 20;

    private final List<AbstractNativeReference> resources = new ArrayList<>();
    private final List<ColumnFamilyDescriptor> families = new ArrayList<>();
    private final List<ColumnFamilyDescriptor> familiesWithoutCompactions = new ArrayList<>();
    private final DBOptions existing;
    private final DBOptions unchecked;
    private final DBOptions creating;

    RocksDbOptions(long memoryBytes) {
        Cache cache = own(newCache(memoryBytes));
        long writeBufferBytes = writeBufferBytes(memoryBytes);
        WriteBufferManager buffers = own(new WriteBufferManager(writeBufferBytes, cache));
        existing = database(buffers);
        unchecked = database(buffers).setParanoidChecks(false);
        creating = database(buffers).setCreateIfMissing(true).setCreateMissingColumnFamilies(true);
        for (Table table : Table.values()) {
            families.add(
                    new ColumnFamilyDescriptor(
                            familyName(table), family(table, cache, writeBufferBytes)));
            familiesWithoutCompactions.add(
                    new ColumnFamilyDescriptor(
                            familyName(table),
                            family(table, cache, writeBufferBytes)
                                    .setDisableAutoCompactions(true)));
        }
    }

    /**
     * The cache leaves a quarter of the memory for compactions, blocks that are being read, and the
     * gaps between its own. A compaction holds many copies of a long key, however small the engine
     * is, so a small one leaves half. A shard must be large enough for the index of such keys.
     */
    private static Cache newCache(long memoryBytes) {
        long bytes = memoryBytes < SMALL_ENGINE_BYTES ? memoryBytes / 2 : memoryBytes / 4 * 3;
        return new LRUCache(bytes, memoryBytes < FOUR_SHARDS_BYTES_MIN ? 1 : 2, false, 0.5);
    }

    /** The most that one flush writes. */
    static long writeBufferBytes(long memoryBytes) {
        return Math.min(memoryBytes / 3, WRITE_BUFFER_BYTES_MAX);
    }

    private DBOptions database(WriteBufferManager buffers) {
        return own(new DBOptions())
                // Without a log, only this keeps a batch whole across the column families.
                .setAtomicFlush(true)
                .setAvoidFlushDuringShutdown(true)
                .setWriteBufferManager(buffers)
                .setAllowConcurrentMemtableWrite(false)
                .setMaxBackgroundJobs(2)
                // A start opens table files only when it needs them, so it does not grow with them.
                .setMaxOpenFiles(OPEN_FILES_MAX)
                .setTableCacheNumshardbits(2)
                .setMaxFileOpeningThreads(1)
                .setSkipStatsUpdateOnDbOpen(true)
                // Spreads the write-back, so that the Raft log's fsyncs wait for little of it.
                .setBytesPerSync(1 << 20)
                .setAllowFAllocate(false)
                .setMaxManifestFileSize(4 << 20)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1 << 20)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
    }

    private ColumnFamilyOptions family(Table table, Cache cache, long writeBufferBytes) {
        boolean hasValues = table == Table.VALUES || table == Table.ORDERED_VALUES;
        BlockBasedTableConfig format =
                new BlockBasedTableConfig()
                        .setFormatVersion(TABLE_FORMAT_VERSION)
                        .setBlockCache(cache)
                        .setBlockSize(hasValues ? 8 << 10 : 4 << 10)
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setCacheIndexAndFilterBlocks(true)
                        .setCacheIndexAndFilterBlocksWithHighPriority(true)
                        // The top level of an index has whole keys, which may be large.
                        .setPinTopLevelIndexAndFilter(table != Table.KEYS);
        ColumnFamilyOptions options =
                own(table == Table.KEYS ? keyOptions() : new ColumnFamilyOptions())
                        .setWriteBufferSize(writeBufferBytes)
                        .setArenaBlockSize(64 << 10)
                        .setMaxWriteBufferNumber(2)
                        .setMaxCompactionBytes(COMPACTION_BYTES_MAX)
                        .setCompressionType(CompressionType.LZ4_COMPRESSION);
        if (table == Table.KEYS) {
            format.setFilterPolicy(own(new BloomFilter(10))).setPartitionFilters(true);
            // An index entry is long only if neighbouring keys share a long prefix. Store that
            // once.
            format.setIndexBlockRestartInterval(16).setMetadataBlockSize(16 << 10);
            options.setMemtableWholeKeyFiltering(true).setMemtablePrefixBloomSizeRatio(0.01);
            options.setMaxBytesForLevelBase(16L << 20).setTargetFileSizeBase(KEY_FILE_BYTES);
        }
        if (hasValues) {
            // A lookup walks from a restart point, and each value on its way misses the CPU's
            // cache.
            format.setBlockRestartInterval(4);
        }
        if (table == Table.ORDERED_VALUES) {
            // Files overlap, and a lookup finds its value, so the last level needs no filter.
            format.setFilterPolicy(own(new BloomFilter(10))).setPartitionFilters(true);
            options.setOptimizeFiltersForHits(true);
            // Most lookups miss the write buffer. The filter has 10 bits for the smallest value.
            options.setMemtableWholeKeyFiltering(true).setMemtablePrefixBloomSizeRatio(0.0025);
        }
        return options.setTableFormatConfig(format);
    }

    /** The settings of {@link Table#KEYS} for which the Java API has no method. */
    private static ColumnFamilyOptions keyOptions() {
        Properties settings = new Properties();
        // A compaction holds a file's whole index in memory, uncompressed. With long keys that is
        // far more than the compressed data, by which alone RocksDB would end the file.
        settings.setProperty("target_file_size_is_upper_bound", "true");
        // An insert searches from the last one of its kind, so ascending keys take a few steps.
        settings.setProperty(
                "memtable_insert_with_hint_prefix_extractor", "rocksdb.CappedPrefix.1");
        return Objects.requireNonNull(
                ColumnFamilyOptions.getColumnFamilyOptionsFromProps(settings),
                "RocksDB does not know " + settings);
    }

    private static byte[] familyName(Table table) {
        return switch (table) {
            case KEYS -> "keys".getBytes(StandardCharsets.US_ASCII);
            case CHANGES -> "changes".getBytes(StandardCharsets.US_ASCII);
            case VALUES -> "values".getBytes(StandardCharsets.US_ASCII);
            case METADATA -> RocksDB.DEFAULT_COLUMN_FAMILY;
            case ORDERED_VALUES -> "ordered-values".getBytes(StandardCharsets.US_ASCII);
        };
    }

    private <T extends AbstractNativeReference> T own(T resource) {
        resources.add(resource);
        return resource;
    }

    DBOptions database(NativeDatabase.Mode mode) {
        return switch (mode) {
            case CREATE -> creating;
            case READ_WRITE, READ_ONLY, WITHOUT_COMPACTIONS -> existing;
            case UNCHECKED, UNCHECKED_READ_ONLY -> unchecked;
        };
    }

    /** The column families, in the order of {@link Table}. */
    List<ColumnFamilyDescriptor> families(boolean compacting) {
        return compacting ? families : familiesWithoutCompactions;
    }

    /** Call this only after all engines are closed. */
    @Override
    public void close() {
        resources.reversed().forEach(AbstractNativeReference::close);
    }
}
