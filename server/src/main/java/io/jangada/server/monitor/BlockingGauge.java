package io.jangada.server.monitor;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * A value whose source may wait for a hung disk. A scrape runs on an event loop, which also serves
 * the health checks, so another thread reads the source. Thread-safe.
 */
final class BlockingGauge {
    /** Only the scrape that meets the hang first waits this long. */
    private static final long WAIT_MILLIS = 200;

    private final LongSupplier source;
    private final AtomicBoolean reading = new AtomicBoolean();
    private volatile long latest;

    BlockingGauge(LongSupplier source) {
        this.source = source;
    }

    /** Returns the current value, or the last one that the source has given. */
    long read() {
        if (reading.compareAndSet(false, true)) {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            Thread.ofPlatform().daemon().name("jangada-gauge").start(() -> refresh(done));
            done.completeOnTimeout(false, WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
        }
        return latest;
    }

    private void refresh(CompletableFuture<Boolean> done) {
        try {
            latest = source.getAsLong();
        } finally {
            reading.set(false);
            done.complete(true);
        }
    }
}
