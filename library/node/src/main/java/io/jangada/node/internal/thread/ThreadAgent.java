package io.jangada.node.internal.thread;

import io.jangada.node.internal.runtime.Agent;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.locks.LockSupport;

/** An agent on its own daemon thread, which ends when the agent throws. */
final class ThreadAgent implements PlacedAgent {
    private static final long REPORT_RETRY_NANOS = 10_000_000;

    private final Spec spec;
    private final Thread thread;
    private volatile boolean stopped;

    ThreadAgent(Spec spec) {
        this.spec = spec;
        this.thread = Threads.newOwn(spec.threadName(), this::run);
        thread.setUncaughtExceptionHandler((dead, cause) -> report(cause));
    }

    @Override
    public Spec spec() {
        return spec;
    }

    @Override
    public void start() {
        thread.start();
    }

    private void run() {
        Agent agent = spec.agent();

        boolean worked = false;
        while (!stopped) {
            // The embedder's code may have set the flag, and parking would then return at once.
            Thread.interrupted();
            if (agent.doWork()) {
                worked = true;
                continue;
            }
            long nanos = agent.patience(spec.idleNanosMax());
            if (worked) { // An agent that only a timer has woken expects no producer.
                worked = false;
                spec.signal().yieldUnlessRaised();
            }
            spec.signal().await(nanos);
        }
    }

    /**
     * The report needs memory, and the thread may have died for lack of it. The JVM ignores what
     * this handler throws, so a lost report would leave a member running without one of its agents.
     */
    private void report(Throwable cause) {
        do {
            try {
                spec.onFailure().accept(cause);
                return;
            } catch (OutOfMemoryError stillFull) {
                LockSupport.parkNanos(REPORT_RETRY_NANOS);
            }
        } while (!stopped);
    }

    @Override
    public void startNoMoreTurns() {
        stopped = true;
        spec.signal().run();
        LockSupport.unpark(thread); // The caller may be in a turn that defers the signal.
    }

    @Override
    public void awaitTurn(Thread waiting) {
        if (!thread.equals(waiting)) {
            Threads.join(thread, Long.MAX_VALUE);
        }
    }

    @Override
    public @Nullable Thread occupiedThread() {
        return thread.isAlive() ? thread : null;
    }
}
