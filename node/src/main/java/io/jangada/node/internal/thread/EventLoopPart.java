package io.jangada.node.internal.thread;

import io.jangada.node.Part;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Gives one part its turns as tasks of an event loop, which any number of parts may share.
 *
 * <p>A Netty loop polls its sockets only when its task queue is empty or a long quantum is over,
 * but always before a newly scheduled task. A part that stays busy therefore continues through the
 * timer, so that a stream of requests cannot keep the loop from reading a heartbeat.
 */
public final class EventLoopPart {
    /** The most tasks in a row that the signal may queue. Each has at most two turns. */
    public static final int WAKES_PER_POLL_MAX = 8;

    /** The timer is not moved for less than this, which is also the slack of Linux's timers. */
    private static final long TIMER_SLACK_NANOS = 50_000;

    /** The timer may expire this much too early: a spare turn costs less than moving it often. */
    private static final long TIMER_EARLY_NANOS_MAX = 50_000_000;

    private final ScheduledExecutorService loop;
    private final Part part;
    private final WakeSignal signal;
    private final long idleNanosMax;
    private final Runnable failureSignal;
    private final Runnable wake = this::wake;
    private final Runnable runTurns = this::runTurns;
    private final Runnable onTimer = this::onTimer;

    private volatile boolean stopped;
    private volatile @Nullable Throwable failure;

    /** The thread that is in a turn. It holds this object's monitor meanwhile. */
    private volatile @Nullable Thread turning;

    // Owned by the loop.
    private @Nullable Future<?> timer;
    private long timerDueNanos;
    private int wakesSincePoll;

    EventLoopPart(
            ScheduledExecutorService loop,
            Part part,
            WakeSignal signal,
            long idleNanosMax,
            Runnable failureSignal) {
        this.loop = loop;
        this.part = part;
        this.signal = signal;
        this.idleNanosMax = idleNanosMax;
        this.failureSignal = failureSignal;
    }

    /** Queues a turn. On the loop itself that takes no system call. Any thread. */
    void wake() {
        try {
            loop.execute(runTurns);
        } catch (RejectedExecutionException ignored) {
            // The member is closing, or reportFailure will find that the loop has ended.
            failureSignal.run();
        }
    }

    private void onTimer() {
        timer = null;
        wakesSincePoll = 0;
        runTurns();
    }

    private synchronized void runTurns() {
        if (stopped || failure != null) {
            return;
        }
        turning = Thread.currentThread();
        try {
            signal.clear();
            boolean busy = part.turn();
            if (busy && !stopped) {
                busy = part.turn();
            }
            boolean waits = !busy && wakesSincePoll++ < WAKES_PER_POLL_MAX && signal.arm(wake);
            setTimer(waits ? part.patience(idleNanosMax) : 0);
        } catch (RuntimeException | Error thrown) {
            failure = thrown; // There may be no memory for a report now.
            failureSignal.run();
        } finally {
            turning = null;
            // A listener may have set the flag, and a selector would then return at once.
            Thread.interrupted();
        }
    }

    private void setTimer(long delayNanos) {
        long dueNanos = System.nanoTime() + delayNanos;
        if (timer != null) {
            long lateNanos = timerDueNanos - dueNanos;
            if (lateNanos <= TIMER_SLACK_NANOS && -lateNanos <= TIMER_EARLY_NANOS_MAX) {
                return;
            }
            timer.cancel(false);
        }
        timerDueNanos = dueNanos;
        timer = loop.schedule(onTimer, delayNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * If the part has thrown or the loop has ended, reports that, and gives the part a last turn on
     * the calling thread, in which a driver stops its member.
     */
    void reportFailure(Consumer<Throwable> report) {
        Throwable thrown = failure;
        if (stopped || (thrown == null && !loop.isShutdown())) {
            return;
        }
        synchronized (this) {
            turning = Thread.currentThread();
            try {
                if (!stopped) {
                    report.accept(
                            thrown != null
                                    ? thrown
                                    : new IllegalStateException("the event loop has ended"));
                    part.turn();
                    stopped = true;
                }
            } finally {
                turning = null;
            }
        }
    }

    /** Starts no more turns, and waits for one in progress unless it is on {@code waiting}. */
    void stop(Thread waiting) {
        stopped = true;
        if (!waiting.equals(turning)) {
            synchronized (this) {
                signal.clear();
            }
        }
    }

    @Nullable Thread turningThread() {
        return turning;
    }
}
