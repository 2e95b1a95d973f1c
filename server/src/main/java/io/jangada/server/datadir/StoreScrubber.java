package io.jangada.server.datadir;

import io.jangada.kv.engine.EngineException;

import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Reads the store's table files back on a thread of its own, so that a corrupt block is found while
 * other members still have an intact store.
 */
public final class StoreScrubber implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(StoreScrubber.class.getName());

    /** An average: a file is read at full speed, and the pause follows. */
    private static final long BYTES_PER_SECOND = 4 << 20;

    private final StoreDirectory store;
    private final Duration interval;

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread =
            Thread.ofPlatform().daemon().name("jangada-store-scrub").unstarted(this::run);

    private volatile long passes;
    private volatile List<Path> damagedFiles = List.of();

    /**
     * @param interval the pause before each pass; zero turns scrubbing off
     */
    public StoreScrubber(StoreDirectory store, Duration interval) {
        this.store = store;
        this.interval = interval;
    }

    /** Starts the thread, unless it was started before. */
    public synchronized void start() {
        if (!interval.isZero() && thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    public long passes() {
        return passes;
    }

    /**
     * The files that the latest complete pass found corrupt or could not read, and that are still
     * in use.
     */
    public int damagedFiles() {
        return (int)
                damagedFiles.stream()
                        .filter(file -> store.engines().tableFiles().contains(file))
                        .count();
    }

    private void run() {
        try {
            while (pause(interval.toNanos())) {
                scrub();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void scrub() throws InterruptedException {
        List<Path> damaged = new ArrayList<>();
        for (Path file : store.engines().tableFiles()) {
            long bytes = file.toFile().length();
            try {
                store.engines().verifyTable(file);
            } catch (EngineException failure) {
                damaged.add(file);
                report(file, failure);
            }
            if (!pause(TimeUnit.SECONDS.toMicros(bytes) / BYTES_PER_SECOND * 1000)) {
                return;
            }
        }
        damagedFiles = damaged;
        passes = passes() + 1;
    }

    /** The engine has recorded a corruption, and the apply thread starts its repair. */
    private static void report(Path file, EngineException failure) {
        LOG.log(
                Level.WARNING,
                failure.isCorruption()
                        ? "scrubbing found " + file + " corrupt"
                        : "scrubbing cannot read " + file + ": " + failure.getMessage());
    }

    /** Returns false once the scrubber is closed. */
    private boolean pause(long nanos) throws InterruptedException {
        return !closed.await(nanos, TimeUnit.NANOSECONDS);
    }

    /** Does not wait for the file that is being read, which needs nothing of the engine. */
    @Override
    public void close() {
        closed.countDown();
    }
}
