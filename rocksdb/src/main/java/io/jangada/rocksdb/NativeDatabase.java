package io.jangada.rocksdb;

import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.Table;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The native objects of one open RocksDB. Using one after it is freed would crash the process, so
 * every use lies between {@link #acquire} and {@link #release}, and {@link #close} waits for those.
 */
final class NativeDatabase implements AutoCloseable {

    private static final int CLOSING = Integer.MIN_VALUE;

    final Path directory;
    final RocksDB db;

    /** In the order of {@link Table}. */
    final List<ColumnFamilyHandle> families;

    final ReadOptions reading = new ReadOptions();
    final ReadOptions readingCached = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);
    final WriteOptions writing = new WriteOptions().setDisableWAL(true);
    final CompactRangeOptions compacting = new CompactRangeOptions();

    private final NativePath nativePath;
    private final Map<Table, ColumnFamilyHandle> byTable = new EnumMap<>(Table.class);

    /** The number of uses in progress, plus {@link #CLOSING} once no new one may begin. */
    private final AtomicInteger uses = new AtomicInteger();

    private final CompletableFuture<Void> unused = new CompletableFuture<>();

    enum Mode {
        CREATE,
        READ_WRITE,
        READ_ONLY,
        WITHOUT_COMPACTIONS,
        /** Without compactions, and a table file that cannot be opened fails only its readers. */
        UNCHECKED,
        UNCHECKED_READ_ONLY
    }

    private NativeDatabase(
            Path directory, NativePath nativePath, RocksDB db, List<ColumnFamilyHandle> families) {
        this.nativePath = nativePath;
        this.directory = directory;
        this.db = db;
        this.families = families;
        for (Table table : Table.values()) {
            byTable.put(table, families.get(byTable.size()));
        }
    }

    static NativeDatabase open(Path directory, RocksDbOptions options, Mode mode) {
        List<ColumnFamilyHandle> families = new ArrayList<>();
        var settings = options.database(mode);
        var tables = options.families(mode == Mode.CREATE || mode == Mode.READ_WRITE);
        NativePath nativePath =
                mode == Mode.READ_ONLY
                        ? DerivedFiles.repairedView(directory)
                        : NativePath.of(directory);
        String path = nativePath.text();
        try {
            RocksDB db =
                    mode == Mode.READ_ONLY || mode == Mode.UNCHECKED_READ_ONLY
                            ? RocksDB.openReadOnly(settings, path, tables, families)
                            : RocksDB.open(settings, path, tables, families);
            return new NativeDatabase(directory, nativePath, db, List.copyOf(families));
        } catch (RocksDBException error) {
            nativePath.close();
            throw RocksDbErrors.translate(directory, error);
        }
    }

    ColumnFamilyHandle family(Table table) {
        return Objects.requireNonNull(byTable.get(table));
    }

    /** The table files that the database uses now; none once it is closed. */
    List<Path> tableFiles() {
        if (!tryAcquire()) {
            return List.of();
        }
        try {
            return db.getLiveFilesMetaData().stream()
                    .map(table -> Path.of(directory.toString(), table.fileName()))
                    .toList();
        } finally {
            release();
        }
    }

    /** Begins a use; returns false if the database is closing. */
    boolean tryAcquire() {
        if (uses.getAndIncrement() >= 0) {
            return true;
        }
        release();
        return false;
    }

    /**
     * @throws EngineException if the database is closing
     */
    void acquire() {
        if (!tryAcquire()) {
            throw RocksDbErrors.closed(directory);
        }
    }

    void release() {
        if (uses.decrementAndGet() == CLOSING) {
            unused.complete(null);
        }
    }

    boolean isClosing() {
        return uses.get() < 0;
    }

    /** Must not be called during a use on the same thread. */
    @Override
    public synchronized void close() {
        if (!tryAcquire()) {
            return;
        }
        uses.addAndGet(CLOSING);
        compacting.setCanceled(true);
        db.cancelAllBackgroundWork(false); // also ends the calls that wait for a flush
        release();
        unused.join();
        families.forEach(ColumnFamilyHandle::close);
        db.close();
        nativePath.close();
        reading.close();
        readingCached.close();
        writing.close();
        compacting.close();
    }
}
