package io.jangada.node.internal.thread;

import java.util.concurrent.locks.LockSupport;

/** An agent on its own daemon thread, which parks between turns. */
final class ThreadAgent extends PlacedAgent {
    private final Thread thread;

    /** Owned by the thread. */
    private long idleNanos;

    ThreadAgent(Spec spec, String threadName) {
        super(spec);
        this.thread = Threads.newOwn(threadName, this::run);
    }

    @Override
    void start() {
        thread.start();
    }

    @Override
    public void wake() {
        LockSupport.unpark(thread);
    }

    @SuppressWarnings("ThreadPriorityCheck") // The yield only saves time.
    private void run() {
        boolean worked = false;
        while (!stopped) {
            if (runTurn()) {
                worked = true;
                continue;
            }
            // With all cores busy, a producer often queues more work meanwhile, which saves a park.
            if (worked && !spec.signal().isRaised()) {
                Thread.yield();
            }
            worked = false;
            if (spec.signal().arm(this) && !stopped) {
                LockSupport.parkNanos(this, idleNanos);
                Thread.interrupted(); // The application may have kept this thread.
            }
        }
    }

    @Override
    boolean afterTurn(boolean busy) {
        idleNanos = busy ? 0 : spec.agent().patience(spec.idleNanosMax());
        return busy;
    }

    @Override
    void onFailure(Throwable cause) {
        report(cause, Long.MAX_VALUE);
    }

    @Override
    void awaitTurn(Thread waiting) {
        wake();
        if (!thread.equals(waiting)) {
            Threads.join(thread, Long.MAX_VALUE);
        }
    }
}
