package io.jangada.frontend.admission;

import io.jangada.node.internal.runtime.Agent;
import io.jangada.node.internal.runtime.Clock;
import io.jangada.node.internal.thread.CoalescingTimer;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.function.LongPredicate;

/**
 * Reports the lag of event loops at a fixed interval while calls arrive. A member without calls has
 * no probes and no samples, so its loops and this agent sleep.
 */
final class LagSampler implements Agent, AutoCloseable {
    private final Iterable<EventExecutor> loops;
    private final LongPredicate listener;
    private final CoalescingTimer timer;
    private @Nullable EventLoopLag probes;

    /** Whether a call has arrived since the last sample. */
    volatile boolean busy;

    /**
     * @param listener receives each sample in nanoseconds, and returns whether it needs another one
     *     even if no call arrives
     */
    LagSampler(
            Iterable<EventExecutor> loops,
            Clock clock,
            Duration interval,
            Runnable wake,
            LongPredicate listener) {
        this.loops = loops;
        this.listener = listener;
        this.timer = new CoalescingTimer(clock, interval, wake, this::sample);
    }

    /** Called for a call that finds it not {@link #busy}, on any thread. */
    void markBusy() {
        busy = true;
        timer.request();
    }

    @Override
    public boolean doWork() {
        if (probes == null && timer.isRequested()) {
            busy = false;
            probes = new EventLoopLag(loops);
        }
        return timer.doWork();
    }

    private void sample() {
        boolean wasBusy = busy;
        busy = false;
        if (probes == null
                || listener.test(probes.takeMaxLagNanos())
                || wasBusy
                || probes.isLate()) {
            timer.request();
        } else {
            close();
        }
    }

    @Override
    public long patience(long usual) {
        return timer.patience(usual);
    }

    /** Stops the probes. */
    @Override
    public void close() {
        if (probes != null) {
            probes.close();
            probes = null;
        }
    }
}
