package io.jangada.frontend.admission;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.netty.util.concurrent.EventExecutor;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * Reports how late event loops run their scheduled tasks, at a fixed interval while calls arrive. A
 * member without calls has no probes and no samples, so its threads sleep. Thread-safe.
 */
final class LagSampler {
    static final long PROBE_NANOS = 20_000_000;
    static final long SAMPLE_NANOS = 100_000_000;

    private final Iterable<? extends EventExecutor> loops;
    private final EventExecutor observer;
    private final LongPredicate listener;

    /** Guarded by this. */
    private final List<Probe> probes = new ArrayList<>();

    /** Whether a call has arrived since the last sample. */
    volatile boolean busy;

    /**
     * @param observer takes the samples, also while the loops are stuck
     * @param listener receives the largest lag since the previous sample, in nanoseconds, and
     *     returns whether it needs another one even if no call arrives
     */
    LagSampler(
            Iterable<? extends EventExecutor> loops,
            EventExecutor observer,
            LongPredicate listener) {
        this.loops = loops;
        this.observer = observer;
        this.listener = listener;
    }

    /** Called for a call that finds it not {@link #busy}. */
    synchronized void markBusy() {
        busy = true;
        if (probes.isEmpty()) {
            loops.forEach(loop -> probes.add(new Probe(loop)));
            Future<?> _ = observer.schedule(this::sample, SAMPLE_NANOS, NANOSECONDS);
        }
    }

    /** A loop that is behind with its probe may have unread calls. */
    private synchronized void sample() {
        long now = observer.ticker().nanoTime();
        long lagNanos = 0;
        boolean goesOn = busy;
        busy = false;
        for (Probe probe : probes) {
            long overdueNanos =
                    probe.timer.isDone() ? 0 : now - probe.dueNanos; // The loop may end.
            lagNanos = Math.max(lagNanos, Math.max(overdueNanos, probe.lagNanos.getAndSet(0)));
            goesOn |= overdueNanos > PROBE_NANOS;
        }
        if (listener.test(lagNanos) || goesOn) {
            Future<?> _ = observer.schedule(this::sample, SAMPLE_NANOS, NANOSECONDS);
        } else {
            probes.forEach(probe -> probe.timer.cancel(false));
            probes.clear();
        }
    }

    private final class Probe implements Runnable {
        final AtomicLong lagNanos = new AtomicLong();
        final Future<?> timer;
        volatile long dueNanos = observer.ticker().nanoTime() + PROBE_NANOS;

        Probe(EventExecutor loop) {
            timer = loop.scheduleWithFixedDelay(this, PROBE_NANOS, PROBE_NANOS, NANOSECONDS);
        }

        @Override
        public void run() {
            long now = observer.ticker().nanoTime();
            lagNanos.accumulateAndGet(now - dueNanos, Math::max);
            dueNanos = now + PROBE_NANOS;
        }
    }
}
