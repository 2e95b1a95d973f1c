package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Engines on the heap that can crash, for tests and the simulator. The directory stands for the
 * disk: it outlives {@link #close} and {@link #crash}, and may then be opened again. It uses no
 * thread, clock or random number.
 */
public final class MemoryEngineDirectory implements EngineDirectory {

    private final List<MemoryEngine> engines = new ArrayList<>();
    private @Nullable MemoryEngine active;
    private volatile boolean delayFlushes;
    private volatile boolean cacheMisses;
    private volatile boolean valueReadsFail;

    /** Creates an empty directory whose flushes complete at once. */
    public MemoryEngineDirectory() {}

    /** Sets whether a {@link StorageEngine#flush} waits for {@link #completeFlushes}. */
    public void delayFlushes(boolean delay) {
        delayFlushes = delay;
    }

    boolean delaysFlushes() {
        return delayFlushes;
    }

    /** Completes the flushes that were started, and returns whether there were any. */
    public boolean completeFlushes() {
        boolean any = false;
        for (MemoryEngine engine : openEngines()) {
            any |= engine.completeFlushes();
        }
        return any;
    }

    /** Sets whether every read through {@link StorageEngine#cached} misses the cache. */
    public void missCache(boolean miss) {
        cacheMisses = miss;
    }

    /**
     * Sets whether each get of a value fails as corrupt. The engines do not remember such a
     * failure.
     */
    public void failValueReads(boolean fail) {
        valueReadsFail = fail;
    }

    void requireReadable(Table table) {
        if (valueReadsFail && (table == Table.VALUES || table == Table.ORDERED_VALUES)) {
            throw EngineException.corruption("a value has a bad checksum", null);
        }
    }

    void requireCached() {
        if (cacheMisses) {
            throw new NotCachedException();
        }
    }

    /** The number of batches of the active engine that a crash may lose. */
    public synchronized int unflushedBatches() {
        return active == null ? 0 : active.unflushedBatches();
    }

    /** Closes all engines, and loses all but the oldest {@code surviving} unflushed batches. */
    public void crash(int surviving) {
        openEngines().forEach(MemoryEngine::close);
        synchronized (this) {
            if (active != null) {
                active.loseUnflushed(surviving);
            }
        }
    }

    /** Returns another directory with all that the active engine holds, flushed or not. */
    public MemoryEngineDirectory copy() {
        MemoryEngineDirectory copy = new MemoryEngineDirectory();
        MemoryEngine original;
        synchronized (this) {
            original = active;
        }
        if (original != null) {
            copy.activate(copy.add(original.copyTables()));
        }
        return copy;
    }

    /** Makes the active engine, if there is one, report corruption until it is set aside. */
    public synchronized void corrupt(String file) {
        if (active != null) {
            active.fail(EngineException.corruption(file + ": checksum mismatch", null));
        }
    }

    /**
     * Makes each read of one record of the active engine fail, until it is overwritten or deleted.
     *
     * @param number the record's place in key order, modulo the size of the table
     * @return false if the table is empty, or no engine is active
     */
    public synchronized boolean corruptRecord(Table table, int number) {
        return active != null && active.corruptRecord(table, number);
    }

    private synchronized List<MemoryEngine> openEngines() {
        engines.removeIf(MemoryEngine::isClosed);
        return List.copyOf(engines);
    }

    @Override
    public @Nullable StorageEngine open() {
        close();
        synchronized (this) {
            if (active != null) {
                EngineException failure = active.permanentFailure();
                if (failure != null) {
                    throw failure;
                }
                active = add(active.tables());
            }
            return active;
        }
    }

    @Override
    public StorageEngine create() {
        return add(new MemoryTables());
    }

    private synchronized MemoryEngine add(MemoryTables tables) {
        MemoryEngine engine = new MemoryEngine(tables, this);
        engines.removeIf(MemoryEngine::isClosed);
        engines.add(engine);
        return engine;
    }

    @Override
    public CheckpointImport startImport() {
        List<byte[]> chunks = new ArrayList<>();
        return new CheckpointImport() {
            @Override
            public void write(ByteBuffer chunk) {
                byte[] bytes = new byte[chunk.remaining()];
                chunk.get(bytes);
                chunks.add(bytes);
            }

            @Override
            public StorageEngine finish() {
                ByteBuffer all =
                        ByteBuffer.allocate(chunks.stream().mapToInt(chunk -> chunk.length).sum());
                chunks.forEach(all::put);
                return add(MemoryTables.decode(all.flip()));
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public synchronized void activate(StorageEngine engine) {
        if (!(engine instanceof MemoryEngine own) || !openEngines().contains(own)) {
            throw new IllegalArgumentException("the engine is not an open one of this directory");
        }
        own.flushNow();
        active = own;
    }

    @Override
    public synchronized String setAside() {
        if (active != null) {
            active.close();
            active = null;
        }
        return "memory";
    }

    /** Closes all engines, which loses every unflushed batch. */
    @Override
    public void close() {
        crash(0);
    }
}
