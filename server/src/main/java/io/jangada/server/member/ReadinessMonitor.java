package io.jangada.server.member;

import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;
import io.jangada.server.etcd.state.ServerReadiness;

import java.lang.System.Logger.Level;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Polls a member's readiness on a thread of its own, and logs when it is lost and regained. */
final class ReadinessMonitor implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ReadinessMonitor.class.getName());
    private static final long READY_POLL_MILLIS = 250;
    private static final long NOT_READY_POLL_MILLIS = 50;

    private final ServerReadiness readiness;
    private final BooleanSupplier wasReady;
    private final Runnable afterPoll;
    private final CountDownLatch closed = new CountDownLatch(1);
    private Cause logged = Cause.NONE;

    /**
     * @param wasReady whether the start is over, which logs its own progress
     */
    ReadinessMonitor(ServerReadiness readiness, BooleanSupplier wasReady, Runnable afterPoll) {
        this.readiness = readiness;
        this.wasReady = wasReady;
        this.afterPoll = afterPoll;
    }

    void start() {
        Thread.ofPlatform().daemon().name("jangada-readiness").start(this::poll);
    }

    private void poll() {
        try {
            Readiness state;
            do {
                state = readiness.observe();
                afterPoll.run();
                log(state);
            } while (!closed.await(
                    state.isReady() ? READY_POLL_MILLIS : NOT_READY_POLL_MILLIS,
                    TimeUnit.MILLISECONDS));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** An election and a stop have log lines of their own. */
    private void log(Readiness state) {
        if (state.cause() == logged
                || state.cause() == Cause.STOPPED
                || !wasReady.getAsBoolean()
                || readiness.isAboutToServe()) {
            return;
        }
        logged = state.cause();
        LOG.log(
                Level.INFO,
                state.isReady()
                        ? "this member is ready again"
                        : "this member is not ready: " + state.reason());
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
