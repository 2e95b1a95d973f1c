package io.jangada.node.internal.thread;

import org.jspecify.annotations.Nullable;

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
public final class EventLoopAgent extends PlacedAgent implements Runnable {
    /** The most tasks in a row that the signal may queue. Each has at most two turns. */
    public static final int WAKES_PER_POLL_MAX = 8;

    private final ScheduledExecutorService loop;
    private final Runnable failureSignal;
    private final Runnable onPolled = this::onPolled;
    private volatile @Nullable Throwable failure;

    // Owned by the loop.
    private int wakesSincePoll;
    private boolean awaitsPoll;

    /** {@code failureSignal} asks for a call of {@link #reportFailure}. */
    EventLoopAgent(Spec spec, ScheduledExecutorService loop, Runnable failureSignal) {
        super(spec);
        this.loop = loop;
        this.failureSignal = failureSignal;
    }

    /** On the loop itself this takes no system call. */
    @Override
    public void wake() {
        try {
            loop.execute(this);
        } catch (RejectedExecutionException ignored) {
            failureSignal.run(); // The member is closing, or the loop has ended.
        }
    }

    private void onPolled() {
        awaitsPoll = false;
        wakesSincePoll = 0;
        run();
    }

    @Override
    public void run() {
        if (failure == null) {
            runTurn();
        }
    }

    @Override
    boolean afterTurn(boolean busy) {
        if (!busy && wakesSincePoll++ < WAKES_PER_POLL_MAX && spec.signal().arm(this)) {
            setTimer(loop, onPolled);
        } else if (!awaitsPoll) {
            // The agent's own timer stays, because moving it there and back costs more than a turn.
            var _ = loop.schedule(onPolled, 0, TimeUnit.NANOSECONDS);
            awaitsPoll = true;
        }
        return false;
    }

    /** There may be no memory for a report now, and the loop must not wait for it. */
    @Override
    void onFailure(Throwable cause) {
        failure = cause;
        failureSignal.run();
    }

    /** Reports on the calling thread that the agent has thrown or the loop has ended, if so. */
    void reportFailure() {
        Throwable thrown = failure;
        if (thrown == null && loop.isShutdown()) {
            thrown = new IllegalStateException("the event loop has ended");
        }
        if (thrown != null && !stopped && !tryReport(thrown)) {
            failureSignal.run(); // The next call tries again.
        }
    }

    @Override
    boolean isCallerOnLoop() {
        return Thread.currentThread().equals(turning);
    }
}
