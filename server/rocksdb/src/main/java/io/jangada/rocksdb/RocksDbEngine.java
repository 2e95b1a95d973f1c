package io.jangada.rocksdb;

import io.jangada.kv.engine.Checkpoint;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/** One RocksDB as a {@link StorageEngine}, with a column family for each table and no log. */
final class RocksDbEngine extends RocksDbReader implements StorageEngine {

    private static final System.Logger LOG = System.getLogger(RocksDbEngine.class.getName());

    /** The free space is measured at each poll, and after this many written bytes. */
    private static final long MEASURE_INTERVAL_BYTES = 1 << 20;

    /** What a flush writes in addition to the write buffers. */
    private static final long FLUSH_OVERHEAD_BYTES = 1 << 20;

    /** Each attempt of a compaction that does not fit fills the disk for a moment. */
    private static final long COMPACTION_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final RocksDbDirectory owner;
    private final DiskSpace space;
    private final DamageRecord damage;
    private final LongKeyLimit longKeys;
    private final LongKeyLayout keyLayout;
    private final SmallFileMerger merger;
    private final BatchEncoder batches;
    private final RocksDbReader cachedReader;
    private final AtomicReference<@Nullable EngineException> failure = new AtomicReference<>();
    private final ScheduledExecutorService flusher =
            Executors.newSingleThreadScheduledExecutor(threads("jangada-store-flush"));
    private final ExecutorService compactor =
            Executors.newSingleThreadExecutor(threads("jangada-store-compact"));

    private final EnginePoller poller = new EnginePoller(flusher, this::poll);
    private final AtomicBoolean mergeQueued = new AtomicBoolean();

    /** RocksDB has run out of space, and has not resumed yet. */
    private volatile boolean diskFull;

    /** Owned by the writing thread. */
    private long unmeasuredBytes;

    @FunctionalInterface
    private interface Call {
        void run() throws RocksDBException;
    }

    RocksDbEngine(
            NativeDatabase database, RocksDbDirectory owner, DiskSpace space, DamageRecord damage) {
        super(database, new ReadLimiter(owner.memoryBytes()), /* mayWait= */ true);
        this.space = space;
        this.damage = damage;
        this.keyLayout = new LongKeyLayout(database, limiter, owner.memoryBytes());
        this.longKeys = new LongKeyLimit(database, keyLayout, owner.memoryBytes());
        this.merger = new SmallFileMerger(database, space);
        this.batches = new BatchEncoder(database);
        this.owner = owner;
        this.cachedReader =
                new RocksDbReader(database, limiter, /* mayWait= */ false) {
                    @Override
                    EngineException record(RocksDBException error) {
                        return RocksDbEngine.this.record(error);
                    }
                };
    }

    /** Starts to look for errors of RocksDB's own threads, which only a write reports. */
    void startErrorPolling() {
        String known = damage.first();
        if (known != null) {
            failure.set(EngineException.corruption(known, null));
            compactIntactTablesOnly();
        }
        poller.start();
    }

    private void poll() {
        updateKeyLimit();
        space.claimDeletedBlocks();
        space.measure();
        pollError();
        if (isDiskFull()) {
            poller.onActivity(); // Writes are refused until a poll finds room.
        } else if (!owner.isReadOnly() && database.tryAcquire()) {
            try {
                space.reserveFor(bufferedBytes());
            } finally {
                database.release();
            }
        }
    }

    private long bufferedBytes() {
        return property("rocksdb.size-all-mem-tables");
    }

    private void updateKeyLimit() {
        longKeys.update(property("rocksdb.current-super-version-number"));
        if (longKeys.needsMerges() && !owner.isReadOnly()) {
            requestMerge();
        }
    }

    private void pollError() {
        if (!database.tryAcquire()) {
            return;
        }
        try (var nothing = new org.rocksdb.WriteBatch();
                WriteOptions options = new WriteOptions()) {
            database.db.write(options.setDisableWAL(true).setNoSlowdown(true), nothing);
            diskFull = false;
            space.onWriteAccepted();
        } catch (RocksDBException error) {
            if (isOutOfSpace(error)) {
                diskFull = true;
                space.onWriteRefused(error);
                if (RocksDbErrors.isOverQuota(error)) {
                    requireReopenIfRoom(error);
                }
                return;
            }
            diskFull = false;
            if (!RocksDbErrors.isIncomplete(error)) {
                EngineException found = record(error);
                if (found.isCorruption()) {
                    record(RocksDbErrors.needsReopening(found));
                }
            }
        } finally {
            database.release();
        }
    }

    private boolean isOutOfSpace(RocksDBException error) {
        return RocksDbErrors.isDiskFull(error)
                || (owner.waitsForQuota() && RocksDbErrors.isOverQuota(error));
    }

    /**
     * Reopening loses the write buffers, so the engine serves reads until the flush or compaction
     * that failed would fit.
     */
    private void requireReopenIfRoom(RocksDBException error) {
        if (space.probeRoomIfDue(compactionBytes())) {
            record(RocksDbErrors.needsReopeningAfterQuota(directory(), error));
        }
    }

    /** A compaction deletes its input only after it has written its output. */
    private long compactionBytes() {
        return Math.min(diskBytes(), RocksDbOptions.COMPACTION_BYTES_MAX);
    }

    private static ThreadFactory threads(String name) {
        return Thread.ofPlatform().name(name).daemon().factory();
    }

    Path directory() {
        return database.directory;
    }

    @Override
    public EngineReader cached() {
        return cachedReader;
    }

    @Override
    public void write(WriteBatch batch) {
        owner.requireWritable();
        if (database.lacksTableFor(batch)) {
            awaitRoom(() -> FLUSH_OVERHEAD_BYTES);
            callWhenSpaceIsFree(database::createOptionalTable);
        }
        keyLayout.beforeWrite(batch);
        unmeasuredBytes += batch.bytes();
        if (unmeasuredBytes >= MEASURE_INTERVAL_BYTES) {
            unmeasuredBytes = 0;
            space.measure();
        }
        callWhenSpaceIsFree(() -> {
            keyLayout.shortenFileBounds(batch);
            try (var converted = batches.encode(batch)) {
                database.db.write(database.writing, converted);
            }
        });
    }

    @Override
    public CompletableFuture<Void> flush() {
        return submit(
                flusher,
                () -> {
                    flushNow();
                    updateKeyLimit();
                    requestMerge();
                });
    }

    private void requestMerge() {
        if (mergeQueued.getAndSet(true)) {
            return;
        }
        try {
            compactor.execute(() -> {
                mergeQueued.set(false);
                longKeys.takeMerges().forEach(merger::merge);
                merger.mergeAll();
            });
        } catch (RejectedExecutionException ignored) {
            // The engine was closed meanwhile.
        }
    }

    /** Waits for room first, so that small writes still succeed on a full disk. */
    void flushNow() {
        awaitRoom(() -> bufferedBytes() + FLUSH_OVERHEAD_BYTES);
        callWhenSpaceIsFree(database::flush);
        keyLayout.onFlushed();
    }

    private void awaitRoom(LongSupplier bytes) {
        while (!space.tryMakeRoom(bytes.getAsLong())) {
            pause();
        }
        awaitResume();
    }

    @Override
    public CompletableFuture<Void> reclaimSpace() {
        return submit(
                compactor,
                () -> {
                    flushNow();
                    verifyBeforeCompaction();
                    space.tryMakeRoom(compactionBytes());
                    database.families().forEach(this::compact);
                    refillCache();
                });
    }

    /**
     * A full compaction replaces every file, so no cached block is of use afterwards. Reads the
     * records back if they fit, which spares each block's first reader the wait for a thread.
     */
    private void refillCache() {
        AtomicLong room = new AtomicLong(owner.memoryBytes() / 2);
        if (diskBytes() > room.get()) {
            return;
        }
        // The files are compressed, so the records may still be too large.
        Visitor counter = (key, value) -> room.addAndGet(-key.length - value.length) > 0;
        scan(Table.KEYS, new byte[0], null, counter);
        scan(Table.VALUES, new byte[0], null, counter);
        scan(Table.ORDERED_VALUES, new byte[0], null, counter);
    }

    private void verifyBeforeCompaction() {
        for (Path file : tableFiles()) {
            if (database.isClosing()) {
                throw RocksDbErrors.closed(directory());
            }
            try {
                TableVerifier.verifyCached(file);
            } catch (RocksDBException error) {
                if (tableFiles().contains(file)) {
                    throw record(error);
                }
            }
        }
    }

    private void compact(ColumnFamilyHandle family) {
        while (!tryCall(() -> database.db.compactRange(family, null, null, database.compacting))) {
            long failedAtNanos = System.nanoTime();
            while (System.nanoTime() - failedAtNanos < COMPACTION_RETRY_NANOS) {
                pause();
            }
            awaitResume();
        }
    }

    private CompletableFuture<Void> submit(ExecutorService executor, Runnable task) {
        owner.requireWritable();
        try {
            return CompletableFuture.runAsync(task, executor);
        } catch (RejectedExecutionException closed) {
            throw RocksDbErrors.closed(directory());
        }
    }

    @Override
    public Checkpoint checkpoint() {
        owner.requireWritable();
        flushNow();
        return owner.checkpoint(
                target ->
                        callWhenSpaceIsFree(() -> {
                            try (NativePath path = NativePath.of(target);
                                    var source = org.rocksdb.Checkpoint.create(database.db)) {
                                source.createCheckpoint(path.text());
                            }
                        }),
                this::record);
    }

    @Override
    public void verify() {
        callWhenSpaceIsFree(database.db::verifyChecksum);
    }

    /** The table files that the engine uses now; none once it is closed. */
    List<Path> tableFiles() {
        return database.tableFiles();
    }

    private void callWhenSpaceIsFree(Call call) {
        while (!tryCall(call)) {
            diskFull = true;
            pause();
            awaitResume();
        }
    }

    /**
     * RocksDB resumes by itself within seconds of space becoming free, but only once its threads
     * are idle. Requesting a flush again and again would keep them busy forever.
     */
    private void awaitResume() {
        for (pollError(); diskFull; pollError()) {
            pause();
            space.tryMakeRoom(space.headroomBytes());
        }
    }

    /** Waits a moment for disk space, and throws if the engine is closed or will never resume. */
    private void pause() {
        space.pause();
        EngineException failed = failure.get();
        if (failed != null && failed.isReopenRequired()) {
            throw failed;
        }
        if (database.isClosing()) {
            throw RocksDbErrors.closed(directory());
        }
    }

    /** Returns false if the disk is full. */
    private boolean tryCall(Call call) {
        poller.onActivity();
        database.acquire();
        try {
            call.run();
            return true;
        } catch (RocksDBException error) {
            if (isOutOfSpace(error)) {
                return false;
            }
            EngineException found = record(error);
            if (found.isCorruption() && !owner.isReadOnly()) {
                pollError(); // The error may be that of a compaction, and not of this call.
                EngineException fatal = failure.get();
                throw fatal == null || fatal.isCorruption() ? found : fatal;
            }
            throw found;
        } finally {
            database.release();
        }
    }

    @Override
    EngineException record(RocksDBException error) {
        if (database.isClosing()) {
            return RocksDbErrors.closed(directory());
        }
        EngineException translated = RocksDbErrors.translate(directory(), error);
        record(translated);
        return translated;
    }

    /** Any other failure replaces a corruption, because the engine keeps working after that. */
    void record(EngineException error) {
        if (error.isCorruption()
                && damage.put(String.valueOf(error.getMessage()))
                && !owner.isReadOnly()) {
            compactIntactTablesOnly();
        }
        failure.updateAndGet(first ->
                first == null || (first.isCorruption() && !error.isCorruption()) ? error : first);
    }

    boolean isDamaged() {
        return damage.first() != null;
    }

    /** Keeps compactions away from the damage, now and after a restart. */
    private synchronized void compactIntactTablesOnly() {
        if (!database.tryAcquire()) {
            return;
        }
        try {
            damage.save();
            for (ColumnFamilyHandle family : database.families()) {
                boolean damaged =
                        database.db.getColumnFamilyMetaData(family).levels().stream()
                                .flatMap(level -> level.files().stream())
                                .anyMatch(file -> damage.mayInclude(file.fileName()));
                database.db.setOptions(
                        family,
                        MutableColumnFamilyOptions.builder()
                                .setDisableAutoCompactions(damaged)
                                .build());
            }
        } catch (RocksDBException error) {
            LOG.log(
                    Level.WARNING,
                    "cannot change the compactions of " + directory() + ": " + error.getMessage());
        } finally {
            database.release();
        }
    }

    @Override
    public @Nullable EngineException failure() {
        return failure.get();
    }

    @Override
    public boolean isDiskFull() {
        return diskFull || space.isFull();
    }

    @Override
    public boolean isSpaceLow() {
        return diskFull || space.isLow();
    }

    @Override
    public boolean tryMakeRoom() {
        return !diskFull && space.tryMakeRoom(bufferedBytes() + FLUSH_OVERHEAD_BYTES);
    }

    @Override
    public boolean isWaitingForSpace() {
        return diskFull;
    }

    @Override
    public boolean hasOversizedKeys() {
        return limiter.isSerial();
    }

    @Override
    public int keyBytesMax() {
        return longKeys.keyBytesMax();
    }

    @Override
    public long diskBytes() {
        return property("rocksdb.total-sst-files-size");
    }

    /** The sum over all tables, or 0 once the engine is closed. */
    private long property(String name) {
        if (!database.tryAcquire()) {
            return 0;
        }
        try {
            return database.db.getAggregatedLongProperty(name);
        } catch (RocksDBException unknownProperty) {
            return 0;
        } finally {
            database.release();
        }
    }

    @Override
    public void close() {
        database.close();
        flusher.shutdown(); // the queued tasks still run, and fail their futures
        compactor.shutdown();
        owner.onClosed(this);
    }
}
