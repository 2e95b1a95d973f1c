package io.jangada.server.member;

import io.jangada.node.internal.runtime.Agent;
import io.jangada.server.etcd.state.StandbyGate;

import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;

/**
 * Logs etcd's ready line, which tools wait for, once the member serves keys. Start it when the
 * member has caught up. A standby then still needs its first copy, which can take hours.
 */
final class ReadyLog implements Agent {
    /** Must not contain the ready line. */
    static final String NOT_READY = "not ready to serve clients yet: ";

    private static final System.Logger LOG = System.getLogger(MemberServer.class.getName());
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final StandbyGate standby;
    private boolean hasLoggedWait;
    private boolean hasAnnounced;

    ReadyLog(StandbyGate standby) {
        this.standby = standby;
    }

    /** Returns whether the ready line has been logged. */
    boolean tryAnnounce() {
        if (hasAnnounced) {
            return true;
        }
        String missing = standby.missingCopy();
        if (missing == null) {
            hasAnnounced = true;
            LOG.log(Level.INFO, "ready to serve client requests");
        } else if (!hasLoggedWait) {
            hasLoggedWait = true;
            LOG.log(Level.INFO, NOT_READY + missing);
        }
        return hasAnnounced;
    }

    @Override
    public boolean doWork() {
        var _ = tryAnnounce();
        return false;
    }

    @Override
    public long patience(long usual) {
        return hasAnnounced ? usual : Math.min(usual, POLL_NANOS);
    }
}
