package io.jangada.node.internal.thread;

import io.jangada.node.internal.runtime.Agent;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Gives one agent its turns as tasks of an event loop, which any number of agents may share.
 *
 * <p>A Netty loop polls its sockets only when its task queue is empty or a long quantum is over,
 * but always before a newly scheduled task. An agent that stays busy therefore continues in a
 * scheduled task, so that a stream of requests cannot keep the loop from reading a heartbeat.
 */
public final class EventLoopAgent implements PlacedAgent, Runnable {
    /** The most tasks in a row that the signal may queue. Each has at most two turns. */
    public static final int WAKES_PER_POLL_MAX = 8;

    /** The timer is not moved for less than this, which is also the slack of Linux's timers. */
    private static final long TIMER_SLACK_NANOS = 50_000;

    /** The timer may expire this much too early: a spare turn costs less than moving it often. */
    private static final long TIMER_EARLY_NANOS_MAX = 50_000_000;

    private final Spec spec;
    private final ScheduledExecutorService loop;
    private final Agent agent;
    private final WakeSignal signal;
    private final Runnable wake = this::wake;

    private final Runnable onTimer = this::onTimer;
    private final Runnable onPolled = this::onPolled;

    private volatile boolean stopped;
    private volatile @Nullable Throwable failure;

    /** The thread that is in a turn. It holds this object's monitor meanwhile. */
    private volatile @Nullable Thread turning;

    // Owned by the loop.
    private @Nullable Future<?> timer;
    private long timerDueNanos;
    private int wakesSincePoll;
    private boolean awaitsPoll;

    EventLoopAgent(Spec spec, ScheduledExecutorService loop) {
        this.spec = spec;
        this.loop = loop;
        this.agent = spec.agent();
        this.signal = spec.signal();
    }

    @Override
    public Spec spec() {
        return spec;
    }

    @Override
    public void start() {
        wake();
    }

    /** Queues a turn. On the loop itself that takes no system call. Any thread. */
    private void wake() {
        try {
            loop.execute(this);
        } catch (RejectedExecutionException ignored) {
            // The member is closing, or reportFailure will find that the loop has ended.
            spec.failureSignal().run();
        }
    }

    private void onTimer() {
        timer = null;
        wakesSincePoll = 0;
        run();
    }

    private void onPolled() {
        awaitsPoll = false;
        wakesSincePoll = 0;
        run();
    }

    /** The task of the loop, which runs one or two turns. */
    @Override
    public synchronized void run() {
        if (stopped || failure != null) {
            return;
        }
        turning = Thread.currentThread();
        try {
            signal.clear();
            boolean busy = agent.doWork();
            if (busy && !stopped) {
                busy = agent.doWork();
            }
            if (!busy && wakesSincePoll++ < WAKES_PER_POLL_MAX && signal.arm(wake)) {
                setTimer(agent.patience(spec.idleNanosMax()));
            } else if (!awaitsPoll) {
                // The agent's own timer stays, because moving it there and back costs more than a
                // turn.
                var _ = loop.schedule(onPolled, 0, TimeUnit.NANOSECONDS);
                awaitsPoll = true;
            }
        } catch (RuntimeException | Error thrown) {
            failure = thrown; // There may be no memory for a report now.
            spec.failureSignal().run();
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
     * If the agent has thrown or the loop has ended, reports that, and gives the agent a last turn
     * on the calling thread, in which a driver stops its member.
     */
    void reportFailure() {
        Throwable thrown = failure;
        if (stopped || (thrown == null && !loop.isShutdown())) {
            return;
        }
        synchronized (this) {
            turning = Thread.currentThread();
            try {
                if (!stopped) {
                    spec.onFailure()
                            .accept(
                                    thrown != null
                                            ? thrown
                                            : new IllegalStateException(
                                                    "the event loop has ended"));
                    agent.doWork();
                    stopped = true;
                }
            } finally {
                turning = null;
            }
        }
    }

    @Override
    public void startNoMoreTurns() {
        stopped = true;
    }

    @Override
    public void awaitTurn(Thread waiting) {
        if (!waiting.equals(turning)) {
            synchronized (this) {
                signal.clear();
            }
        }
    }

    @Override
    public boolean isCallerOnLoop() {
        return Thread.currentThread().equals(turning);
    }

    @Override
    public @Nullable Thread occupiedThread() {
        return turning;
    }
}
