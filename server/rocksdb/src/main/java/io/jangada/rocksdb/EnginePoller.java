package io.jangada.rocksdb;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs a check often while an engine is in use, and rarely while it is idle. Thread-safe. */
final class EnginePoller {
    static final long ACTIVE_MILLIS = 250;
    static final long IDLE_MILLIS = 5_000;

    /** The engine is idle after this many polls without activity. */
    static final int ACTIVE_POLLS = 20;

    private final ScheduledExecutorService executor;
    private final Runnable check;

    // Guarded by this.
    private @Nullable Future<?> timer;
    private int activePollsLeft = ACTIVE_POLLS;

    EnginePoller(ScheduledExecutorService executor, Runnable check) {
        this.executor = executor;
        this.check = check;
    }

    /** Polls until the executor is shut down. */
    synchronized void start() {
        schedule(ACTIVE_MILLIS, ACTIVE_MILLIS);
    }

    /** An engine that was idle is checked at once. */
    synchronized void onActivity() {
        if (activePollsLeft == 0) {
            schedule(0, ACTIVE_MILLIS);
        }
        activePollsLeft = ACTIVE_POLLS;
    }

    private void poll() {
        check.run();
        synchronized (this) {
            if (activePollsLeft > 0 && --activePollsLeft == 0) {
                schedule(IDLE_MILLIS, IDLE_MILLIS);
            }
        }
    }

    private void schedule(long firstMillis, long periodMillis) {
        if (timer != null) {
            timer.cancel(false);
        }
        try {
            timer =
                    executor.scheduleWithFixedDelay(
                            this::poll, firstMillis, periodMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException ignored) {
            // The engine was closed meanwhile.
        }
    }
}
