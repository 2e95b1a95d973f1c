package io.jangada.node.internal.thread;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;

/** An agent on shared threads. It is idle, or in its queue once, or in a turn. */
final class QueuedAgent extends PlacedAgent {
    /** The other members need the thread. */
    private static final int REPORT_ATTEMPTS_MAX = 100;

    private final RunQueue queue;
    private final ScheduledExecutorService timers;
    private final RunQueue.Job job = new RunQueue.Job(this::runTurn);
    private final Runnable wake = this::wake;
    private final AtomicBoolean idle = new AtomicBoolean(true);

    QueuedAgent(Spec spec, RunQueue queue, ScheduledExecutorService timers) {
        super(spec);
        this.queue = queue;
        this.timers = timers;
    }

    @Override
    public void wake() {
        if (idle.compareAndSet(true, false)) {
            queue.submit(job);
        }
    }

    @Override
    boolean afterTurn(boolean busy) {
        if (busy) {
            return true;
        }
        idle.set(true); // First, so that a timer which fires from here on queues the agent.
        setTimer(timers, wake);
        return !spec.signal().arm(this) && idle.compareAndSet(true, false);
    }

    @Override
    void onFailure(Throwable cause) {
        report(cause, REPORT_ATTEMPTS_MAX);
    }

    @Override
    boolean isCallerOnLoop() {
        return queue instanceof EventLoopQueue loop && loop.isInPass();
    }
}
