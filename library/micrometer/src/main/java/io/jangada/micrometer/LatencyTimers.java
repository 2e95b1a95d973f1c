package io.jangada.micrometer;

import io.jangada.node.LatencyListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The timers of commit and fsync latency. The member's threads only queue the samples, because a
 * registry may block in {@link Timer#record}.
 */
final class LatencyTimers implements LatencyListener {
    /** For each timer. Further samples are dropped and counted. */
    static final int QUEUED_SAMPLES_MAX = 8192;

    private final BlockingQueue<Long> commits = new LinkedBlockingQueue<>(QUEUED_SAMPLES_MAX);
    private final BlockingQueue<Long> fsyncs = new LinkedBlockingQueue<>(QUEUED_SAMPLES_MAX);
    private final AtomicLong dropped = new AtomicLong();
    private final Timer commitTimer;
    private final Timer fsyncTimer;
    private final Counter droppedCounter;

    /** {@code prefix} starts the names of the meters. */
    LatencyTimers(MeterRegistry registry, String prefix, Tags tags, Consumer<Meter> registered) {
        commitTimer =
                timer(prefix + ".commit.latency", tags)
                        .description(
                                "Time from the leader's append of a batch of entries to its commit")
                        .register(registry);
        registered.accept(commitTimer);
        fsyncTimer =
                timer(prefix + ".wal.fsync.latency", tags)
                        .description("Time to write and fsync a batch of the write-ahead log")
                        .register(registry);
        registered.accept(fsyncTimer);
        droppedCounter =
                Counter.builder(prefix + ".latency.samples.dropped")
                        .description("Latency samples dropped because the registry was too slow")
                        .tags(tags)
                        .register(registry);
        registered.accept(droppedCounter);
    }

    /** The range applies if a filter turns histograms on. Micrometer's own starts at 1 ms. */
    private static Timer.Builder timer(String name, Tags tags) {
        return Timer.builder(name)
                .tags(tags)
                .minimumExpectedValue(Duration.ofNanos(100_000))
                .maximumExpectedValue(Duration.ofSeconds(10));
    }

    @Override
    public void committed(long nanos) {
        enqueue(commits, nanos);
    }

    @Override
    public void fsynced(long nanos) {
        enqueue(fsyncs, nanos);
    }

    private void enqueue(BlockingQueue<Long> queue, long nanos) {
        if (!queue.offer(nanos)) {
            dropped.incrementAndGet();
        }
    }

    /** Passes the queued samples to the registry. */
    void recordQueued() {
        record(commits, commitTimer);
        record(fsyncs, fsyncTimer);
        long count = dropped.getAndSet(0);
        if (count > 0) {
            droppedCounter.increment((double) count);
        }
    }

    private static void record(BlockingQueue<Long> queue, Timer timer) {
        if (queue.isEmpty()) {
            return;
        }
        List<Long> samples = new ArrayList<>();
        queue.drainTo(samples);
        samples.forEach(nanos -> timer.record(nanos, TimeUnit.NANOSECONDS));
    }
}
