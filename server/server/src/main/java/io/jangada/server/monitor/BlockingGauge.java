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
    private static final long WAIT_MILLIS = 1000;

    private final LongSupplier source;
    private final AtomicBoolean reading = new AtomicBoolean();
    private volatile long latest;

    BlockingGauge(LongSupplier source) {
        this.source = source;
    }

    /** Completes when {@link #latest} is current, or when that is not worth waiting for. */
    CompletableFuture<?> refresh() {
        if (!reading.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Thread.ofPlatform().daemon().name("jangada-gauge").start(() -> read(done));
        return done.completeOnTimeout(false, WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    long latest() {
        return latest;
    }

    private void read(CompletableFuture<Boolean> done) {
        try {
            latest = source.getAsLong();
        } finally {
            reading.set(false);
            done.complete(true);
        }
    }
}
