package io.jangada.rocksdb;

import io.jangada.kv.engine.Table;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Merges runs of small table files. RocksDB only moves a flushed file whose keys overlap no other,
 * so a table with ascending keys would keep one file for each flush, however small.
 */
final class SmallFileMerger {
    private static final System.Logger LOG = System.getLogger(SmallFileMerger.class.getName());

    /** The number of adjacent small files that are merged into one. */
    static final int RUN_FILES = 16;

    static final long SMALL_FILE_BYTES = 1 << 20;

    private final NativeDatabase database;
    private final DiskSpace space;

    /** Files that are small only by compression. A merge would hold all their indexes in memory. */
    private final Set<String> withLargeIndex = new HashSet<>();

    SmallFileMerger(NativeDatabase database, DiskSpace space) {
        this.database = database;
        this.space = space;
    }

    /** Merges until no run is left, the disk has no room to spare, or the database closes. */
    void mergeAll() {
        withLargeIndex.removeIf(name -> !Files.exists(pathOf(name)));
        for (ColumnFamilyHandle family : database.families()) {
            boolean merged = true;
            while (merged && hasRoom()) {
                merged = mergeOneRun(family);
            }
        }
    }

    /**
     * Merges the files of {@link Table#KEYS} whose bounds take much memory, if the disk has room.
     */
    void merge(LongKeyLimit.Run run) {
        if (space.measure() < space.headroomBytes() + run.diskBytes() || !database.tryAcquire()) {
            return;
        }
        try {
            merge(database.family(Table.KEYS), run.names(), run.level());
        } catch (RocksDBException error) {
            LOG.log(
                    Level.DEBUG,
                    "files of long keys in " + database.directory + " not merged",
                    error);
        } finally {
            database.release();
        }
    }

    private boolean hasRoom() {
        return space.measure() >= space.headroomBytes() + RUN_FILES * SMALL_FILE_BYTES;
    }

    private boolean mergeOneRun(ColumnFamilyHandle family) {
        if (!database.tryAcquire()) {
            return false;
        }
        try {
            for (LevelMetaData level : database.db.getColumnFamilyMetaData(family).levels()) {
                List<String> run = level.level() == 0 ? List.of() : findRun(level.files());
                if (!run.isEmpty()) {
                    if (!excludeLargeIndexes(run)) {
                        merge(family, run, level.level());
                    }
                    return true;
                }
            }
        } catch (RocksDBException error) {
            // Usually a compaction took the files first. Scrubbing reports a corrupt one.
            LOG.log(Level.DEBUG, "small files in " + database.directory + " not merged", error);
        } finally {
            database.release();
        }
        return false;
    }

    /** Returns the names of the first run among {@code files}, which are in key order, or none. */
    private List<String> findRun(List<SstFileMetaData> files) {
        List<String> run = new ArrayList<>();
        for (SstFileMetaData file : files) {
            if (file.size() >= SMALL_FILE_BYTES
                    || file.beingCompacted()
                    || withLargeIndex.contains(file.fileName())) {
                run.clear();
                continue;
            }
            run.add(file.fileName());
            if (run.size() == RUN_FILES) {
                return run;
            }
        }
        return List.of();
    }

    private void merge(ColumnFamilyHandle family, List<String> run, int level)
            throws RocksDBException {
        // A compaction that meets corruption fails the engine, which a sole voter cannot rebuild.
        for (String name : run) {
            TableVerifier.verify(pathOf(name));
        }
        try (CompactionOptions options = new CompactionOptions()) {
            // This value selects the compression of the column family.
            options.setCompression(CompressionType.DISABLE_COMPRESSION_OPTION);
            database.db.compactFiles(options, family, run, level, 0, null);
        }
    }

    /** Returns whether {@code run} has a file that must not be merged. */
    private boolean excludeLargeIndexes(List<String> run) throws RocksDBException {
        boolean found = false;
        for (String name : run) {
            if (TableVerifier.properties(pathOf(name)).getIndexSize() >= SMALL_FILE_BYTES) {
                withLargeIndex.add(name);
                found = true;
            }
        }
        return found;
    }

    private Path pathOf(String name) {
        return Path.of(database.directory.toString(), name);
    }
}
