package io.jangada.server.admission;

import io.netty.util.concurrent.EventExecutor;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;

/**
 * Reports the lag of event loops at a fixed interval while calls arrive. A member without calls has
 * no probes and no samples, so its loops and this thread sleep.
 */
final class LagSampler implements AutoCloseable {
    private final Iterable<EventExecutor> loops;
    private final long intervalMillis;
    private final LongPredicate listener;
    private final Thread thread;

    /** Whether a call has arrived since the last sample. */
    private volatile boolean busy;

    /**
     * @param listener receives each sample in nanoseconds, and returns whether it needs another one
     *     even if no call arrives
     */
    LagSampler(Iterable<EventExecutor> loops, long intervalMillis, LongPredicate listener) {
        this.loops = loops;
        this.intervalMillis = intervalMillis;
        this.listener = listener;
        this.thread = Thread.ofPlatform().name("jangada-admission").daemon().unstarted(this::run);
        thread.start();
    }

    /** Called for each call, on any thread. */
    void markBusy() {
        if (!busy) {
            busy = true;
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        try {
            while (!Thread.interrupted()) {
                if (busy) {
                    sampleWhileBusy();
                } else {
                    LockSupport.park(this);
                }
            }
        } catch (InterruptedException _) {
            // The sampler is closed.
        }
    }

    private void sampleWhileBusy() throws InterruptedException {
        try (EventLoopLag lag = EventLoopLag.of(loops)) {
            do {
                busy = false;
                TimeUnit.MILLISECONDS.sleep(intervalMillis);
            } while (listener.test(lag.takeMaxLagNanos()) || busy || lag.isLate());
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
