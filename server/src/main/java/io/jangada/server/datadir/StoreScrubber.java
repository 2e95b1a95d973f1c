package io.jangada.server.datadir;

import io.jangada.kv.engine.EngineException;
import io.jangada.node.Stop;

import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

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
    private final BooleanSupplier hasOtherVoters;
    private final Stop stop;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread =
            Thread.ofPlatform().daemon().name("jangada-store-scrub").unstarted(this::run);

    private volatile long passes;
    private volatile int damagedFiles;

    /**
     * @param interval the pause before each pass; zero turns scrubbing off
     * @param stop receives a corruption that the other voters can repair
     */
    public StoreScrubber(
            StoreDirectory store, Duration interval, BooleanSupplier hasOtherVoters, Stop stop) {
        this.store = store;
        this.interval = interval;
        this.hasOtherVoters = hasOtherVoters;
        this.stop = stop;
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

    /** The files that the latest complete pass found corrupt or could not read. */
    public int damagedFiles() {
        return damagedFiles;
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
        int damaged = 0;
        for (Path file : store.engines().tableFiles()) {
            long bytes = file.toFile().length();
            try {
                store.engines().verifyTable(file);
            } catch (EngineException failure) {
                damaged++;
                report(file, failure);
            }
            if (!pause(TimeUnit.SECONDS.toMicros(bytes) / BYTES_PER_SECOND * 1000)) {
                return;
            }
        }
        damagedFiles = damaged;
        passes = passes() + 1;
    }

    /** A sole voter keeps serving what it can read, because stopping it would repair nothing. */
    private void report(Path file, EngineException failure) {
        if (!failure.isCorruption()) {
            LOG.log(Level.WARNING, "scrubbing cannot read " + file + ": " + failure.getMessage());
        } else if (hasOtherVoters.getAsBoolean()) {
            LOG.log(Level.WARNING, "scrubbing found " + file + " corrupt");
            close();
            stop.fatal(store.describe(failure), failure);
        } else {
            LOG.log(
                    Level.ERROR,
                    store.describe(failure)
                            + "; no other member can replace it, and this one will stop when a"
                            + " request reads the corrupt data; restore a backup");
        }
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
