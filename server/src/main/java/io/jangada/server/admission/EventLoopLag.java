package io.jangada.server.admission;

import io.netty.util.concurrent.EventExecutor;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Measures how late event loops run their scheduled tasks. */
final class EventLoopLag {
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The interval after {@link #PUNCTUAL_PROBES} probes in a row that were on time. */
    private static final long RELAXED_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final int PUNCTUAL_PROBES = 50;

    private final List<LagProbe> loops = new ArrayList<>();

    private EventLoopLag() {}

    /** Starts to measure {@code loops}, until they are shut down. */
    static EventLoopLag of(Iterable<EventExecutor> loops) {
        EventLoopLag lag = new EventLoopLag();
        for (EventExecutor each : loops) {
            LagProbe loop = new LagProbe(each);
            lag.loops.add(loop);
            loop.scheduleNext(PROBE_INTERVAL_NANOS);
        }
        return lag;
    }

    /**
     * Returns the largest lag of any loop since the previous call, including the lag of a probe
     * that is still overdue.
     */
    long takeMaxLagNanos() {
        long now = System.nanoTime();
        long maxLagNanos = 0;
        for (LagProbe loop : loops) {
            maxLagNanos = Math.max(maxLagNanos, loop.takeMaxLagNanos(now));
        }
        return maxLagNanos;
    }

    /**
     * Spaces the probes of one loop, so that they seldom wake a loop that has time to spare. A
     * probe that is late by more than the short interval restores that interval.
     */
    static final class ProbePacing {
        private int punctualProbes;

        /** Records the lag of a probe, and returns the time until the next one. */
        long recordProbe(long lagNanos) {
            punctualProbes =
                    lagNanos > PROBE_INTERVAL_NANOS
                            ? 0
                            : Math.min(punctualProbes + 1, PUNCTUAL_PROBES);
            return punctualProbes == PUNCTUAL_PROBES
                    ? RELAXED_INTERVAL_NANOS
                    : PROBE_INTERVAL_NANOS;
        }
    }

    /**
     * The periodic probe of one event loop. Shared by that loop's thread and the sampling thread.
     */
    private static final class LagProbe implements Runnable {
        private final EventExecutor executor;
        private final ProbePacing pacing = new ProbePacing();
        private long dueNanos;
        private long maxLagNanos;

        LagProbe(EventExecutor executor) {
            this.executor = executor;
        }

        private void scheduleNext(long delayNanos) {
            synchronized (this) {
                dueNanos = System.nanoTime() + delayNanos;
            }
            Future<?> _ = executor.schedule(this, delayNanos, TimeUnit.NANOSECONDS);
        }

        @Override
        public void run() {
            long lagNanos;
            synchronized (this) {
                lagNanos = System.nanoTime() - dueNanos;
                maxLagNanos = Math.max(maxLagNanos, lagNanos);
            }
            scheduleNext(pacing.recordProbe(lagNanos));
        }

        synchronized long takeMaxLagNanos(long now) {
            long lagNanos = Math.max(maxLagNanos, now - dueNanos);
            maxLagNanos = 0;
            return lagNanos;
        }
    }
}
