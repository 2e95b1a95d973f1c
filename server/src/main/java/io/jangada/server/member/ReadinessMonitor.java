package io.jangada.server.member;

import io.jangada.node.Part;
import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;
import io.jangada.server.etcd.state.ServerReadiness;

import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Polls a member's readiness (which also changes as time passes), and logs when it is lost and
 * regained.
 */
final class ReadinessMonitor implements Part {
    private static final System.Logger LOG = System.getLogger(ReadinessMonitor.class.getName());
    private static final long READY_POLL_MILLIS = 250;
    private static final long NOT_READY_POLL_MILLIS = 50;

    private final ServerReadiness readiness;
    private final BooleanSupplier wasReady;
    private final Runnable afterPoll;
    private boolean ready;
    private Cause logged = Cause.NONE;

    /**
     * @param wasReady whether the start is over, which logs its own progress
     */
    ReadinessMonitor(ServerReadiness readiness, BooleanSupplier wasReady, Runnable afterPoll) {
        this.readiness = readiness;
        this.wasReady = wasReady;
        this.afterPoll = afterPoll;
    }

    @Override
    public boolean turn() {
        Readiness state = readiness.observe();
        ready = state.isReady();
        afterPoll.run();
        log(state);
        return false;
    }

    @Override
    public long patience(long usual) {
        return Math.min(
                usual,
                TimeUnit.MILLISECONDS.toNanos(ready ? READY_POLL_MILLIS : NOT_READY_POLL_MILLIS));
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
}
