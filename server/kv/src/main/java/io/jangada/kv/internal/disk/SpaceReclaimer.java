package io.jangada.kv.internal.disk;

import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.internal.mvcc.StoreState;
import io.jangada.kv.internal.record.WriteBuffer;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/**
 * Asks the engine to give freed space back to the file system. That may rewrite all data, so it
 * waits until the garbage is a good share of the rest, which bounds the bytes rewritten for each
 * byte freed, unless the disk is nearly full. Accessed only by the writer.
 */
final class SpaceReclaimer {

    static final long FREED_BYTES_MIN = 4 << 20;
    static final int FREED_PERCENT_MIN = 25;

    private final StorageEngine engine;
    private final WriteBuffer buffer;
    private final EngineGarbageCollector collector;
    private @Nullable CompletableFuture<Void> running;

    /** What had been freed when {@link #running} started. */
    private long runningBytes;

    SpaceReclaimer(StorageEngine engine, WriteBuffer buffer, EngineGarbageCollector collector) {
        this.engine = engine;
        this.buffer = buffer;
        this.collector = collector;
    }

    /**
     * Starts or ends a run, and never waits for one. The count of freed bytes is lowered only at
     * its end, so a restart before that starts it again. Call it between two commands.
     */
    void poll(StoreState committed) {
        if (running != null) {
            if (!running.isDone() || running.isCompletedExceptionally()) {
                return; // the engine reports its own failure
            }
            running = null;
            collector.reclaimed(runningBytes);
            buffer.write();
            var _ = engine.flush();
        }
        if (isDue(committed) && !collector.hasGarbage(committed.compactRevision())) {
            runningBytes = collector.freedBytes();
            buffer.write();
            running = engine.reclaimSpace();
        }
    }

    /** Whether enough was freed for a run. That stays true until the run has ended. */
    boolean isDue(StoreState committed) {
        long share = engine.isSpaceLow() ? 0 : committed.totals().bytes() / 100 * FREED_PERCENT_MIN;
        return collector.freedBytes() >= Math.max(FREED_BYTES_MIN, share);
    }

    boolean isRunning() {
        return running != null;
    }
}
