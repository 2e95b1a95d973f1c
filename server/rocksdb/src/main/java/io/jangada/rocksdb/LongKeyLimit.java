package io.jangada.rocksdb;

import io.jangada.kv.engine.Table;

import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.TableProperties;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;

/**
 * Refuses long keys while those in the files use up the engine's memory. RocksDB keeps the first
 * and the last key of each file, its bounds, outside the cache. Every read of a file needs its
 * index, of which concurrent readers would each load a copy if the cache could not hold them all.
 * One thread updates the limit, and any thread reads it.
 */
final class LongKeyLimit {
    /** Keys up to this length are always accepted. A file holds a thousand of them or more. */
    static final int SHORT_KEY_BYTES_MAX = 8 << 10;

    /** A file's record and its level each hold its bounds. */
    private static final int LASTING_BOUND_COPIES = 2;

    /** A change of the files copies all bounds for the next version and for the manifest. */
    private static final int BOUND_COPIES = 6;

    /** What a compaction holds of the index that it builds. */
    private static final int BUILDER_COPIES = 3;

    /** What the index of short keys has for each block at most. */
    private static final int INDEX_ENTRY_BYTES = 256;

    private final NativeDatabase database;
    private final LongKeyLayout layout;
    private final long memoryBytes;
    private final AtomicReference<List<Run>> merges = new AtomicReference<>(List.of());
    private long measuredVersion = -1;
    private Map<String, KeyFile> known = Map.of();
    private volatile long usedBytes;

    /**
     * What long keys add to a file.
     *
     * @param indexBytes of the part of the index that every read needs
     * @param wholeIndexBytes including its partitions
     */
    private record KeyFile(
            String name,
            long diskBytes,
            int firstKeyBytes,
            int lastKeyBytes,
            long indexBytes,
            long wholeIndexBytes) {}

    /** Adjacent files of one level that fit into one. */
    record Run(int level, List<String> names, long diskBytes) {}

    LongKeyLimit(NativeDatabase database, LongKeyLayout layout, long memoryBytes) {
        this.database = database;
        this.layout = layout;
        this.memoryBytes = memoryBytes;
    }

    /**
     * @param version a number that changes whenever the files or their levels do
     */
    void update(long version) {
        if (version == measuredVersion || !database.tryAcquire()) {
            return;
        }
        try {
            assess(measureLevels());
            measuredVersion = version;
        } finally {
            database.release();
        }
    }

    private List<List<KeyFile>> measureLevels() {
        Map<String, KeyFile> live = new HashMap<>();
        List<List<KeyFile>> levels = new ArrayList<>();
        for (LevelMetaData level :
                database.db.getColumnFamilyMetaData(database.family(Table.KEYS)).levels()) {
            List<KeyFile> files = new ArrayList<>();
            for (SstFileMetaData file : level.files()) {
                KeyFile old = known.get(file.fileName());
                files.add(old == null ? measure(file) : old);
                live.put(file.fileName(), files.getLast());
            }
            levels.add(files);
        }
        known = live;
        return levels;
    }

    private KeyFile measure(SstFileMetaData file) {
        int first = lengthIfLong(file.smallestKey());
        int last = lengthIfLong(file.largestKey());
        long index = 0;
        long whole = 0;
        try {
            TableProperties table =
                    TableVerifier.properties(
                            Path.of(database.directory.toString(), file.fileName()));
            whole =
                    Math.max(
                            0, table.getIndexSize() - INDEX_ENTRY_BYTES * table.getNumDataBlocks());
            index = table.getIndexPartitions() == 0 ? whole : table.getTopLevelIndexSize();
        } catch (RocksDBException unreadable) {
            // A compaction has deleted the file, or scrubbing will report it.
        }
        // The copies of the bounds include the first key of the index.
        index = Math.max(0, Math.min(index, whole) - Math.max(first, last));
        return new KeyFile(file.fileName(), file.size(), first, last, index, whole);
    }

    private static int lengthIfLong(byte[] key) {
        return key.length > SHORT_KEY_BYTES_MAX ? key.length : 0;
    }

    /** Files that can be merged count as one, because refusing would only wait for that. */
    private void assess(List<List<KeyFile>> levels) {
        Collection<KeyFile> all = known.values();
        layout.onLongKeys(
                BOUND_COPIES * boundBytes(all) + sum(all, KeyFile::wholeIndexBytes),
                all.stream()
                        .mapToInt(file -> Math.max(file.firstKeyBytes(), file.lastKeyBytes()))
                        .max()
                        .orElse(0));
        List<KeyFile> flushed = levels.getFirst();
        long mergedBounds = flushed.size() > layout.flushedFilesMax() + 1 ? boundBytes(flushed) : 0;
        List<Run> runs = new ArrayList<>();
        for (int level = 1; level < levels.size(); level++) {
            for (List<KeyFile> run : split(levels.get(level))) {
                long outer = (long) run.getFirst().firstKeyBytes() + run.getLast().lastKeyBytes();
                mergedBounds += outer;
                if (outer < boundBytes(run)) {
                    List<String> names = run.stream().map(KeyFile::name).toList();
                    runs.add(new Run(level, names, sum(run, KeyFile::diskBytes)));
                }
            }
        }
        long bounds = boundBytes(all) - boundBytes(flushed);
        long indexes = sum(all, KeyFile::indexBytes);
        usedBytes =
                Math.max(BOUND_COPIES * mergedBounds, LASTING_BOUND_COPIES * bounds)
                        + indexes
                        + BUILDER_COPIES * Math.min(indexes, layout.fileBytes());
        merges.set(BOUND_COPIES * bounds > memoryBytes / 2 ? runs : List.of());
    }

    private List<List<KeyFile>> split(List<KeyFile> level) {
        List<List<KeyFile>> runs = new ArrayList<>();
        long room = 0;
        for (KeyFile file : level) {
            long bytes = file.diskBytes() + file.indexBytes();
            if (runs.isEmpty() || bytes > room) {
                runs.add(new ArrayList<>());
                room = layout.fileBytes();
            }
            runs.getLast().add(file);
            room -= bytes;
        }
        return runs;
    }

    private static long boundBytes(Collection<KeyFile> files) {
        return sum(files, file -> (long) file.firstKeyBytes() + file.lastKeyBytes());
    }

    private static long sum(Collection<KeyFile> files, ToLongFunction<KeyFile> bytes) {
        return files.stream().mapToLong(bytes).sum();
    }

    boolean needsMerges() {
        return !merges.get().isEmpty();
    }

    /** Returns the runs whose merging frees memory, and none again until the files change. */
    List<Run> takeMerges() {
        return merges.getAndSet(List.of());
    }

    int keyBytesMax() {
        return usedBytes > memoryBytes ? SHORT_KEY_BYTES_MAX : Integer.MAX_VALUE;
    }
}
