package io.jangada.frontend.admission;

import io.netty.util.concurrent.EventExecutor;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Measures how late event loops run their scheduled tasks. */
final class EventLoopLag implements AutoCloseable {
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final List<LagProbe> loops = new ArrayList<>();

    /** Starts to measure {@code executors}, until this is closed. */
    EventLoopLag(Iterable<EventExecutor> executors) {
        executors.forEach(each -> loops.add(new LagProbe(each)));
        loops.forEach(LagProbe::scheduleNext);
    }

    /**
     * Returns the largest lag of any loop since the previous call, including the lag of a probe
     * that is still overdue.
     */
    long takeMaxLagNanos() {
        long now = System.nanoTime();
        return loops.stream().mapToLong(loop -> loop.takeMaxLagNanos(now)).reduce(0, Math::max);
    }

    /** Returns whether a loop is behind with its probe, and so may have unread calls. */
    boolean isLate() {
        long now = System.nanoTime();
        return loops.stream().anyMatch(loop -> loop.isLate(now));
    }

    @Override
    public void close() {
        loops.forEach(loop -> loop.stopped = true);
    }

    /**
     * The periodic probe of one event loop. Shared by that loop's thread and the sampling thread.
     */
    private static final class LagProbe implements Runnable {
        private final EventExecutor executor;
        private volatile boolean stopped;
        private long dueNanos;
        private long maxLagNanos;

        LagProbe(EventExecutor executor) {
            this.executor = executor;
        }

        private void scheduleNext() {
            synchronized (this) {
                dueNanos = System.nanoTime() + PROBE_INTERVAL_NANOS;
            }
            Future<?> _ = executor.schedule(this, PROBE_INTERVAL_NANOS, TimeUnit.NANOSECONDS);
        }

        @Override
        public void run() {
            synchronized (this) {
                maxLagNanos = Math.max(maxLagNanos, System.nanoTime() - dueNanos);
            }
            if (!stopped) {
                scheduleNext();
            }
        }

        synchronized boolean isLate(long now) {
            return now - dueNanos > PROBE_INTERVAL_NANOS;
        }

        synchronized long takeMaxLagNanos(long now) {
            long lagNanos = Math.max(maxLagNanos, now - dueNanos);
            maxLagNanos = 0;
            return lagNanos;
        }
    }
}
