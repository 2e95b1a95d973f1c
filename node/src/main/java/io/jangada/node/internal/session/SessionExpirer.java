package io.jangada.node.internal.session;

import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.internal.wire.SessionCommand;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Finds idle sessions on the leader, and proposes their expiry. The command names each session by
 * the log index of its last use, so it has no effect on a session that was used again meanwhile.
 *
 * <p>Idle time counts only on this leader's clock, and only while clients could have used their
 * sessions. Owned by the driver.
 */
public final class SessionExpirer {
    private static final long SCAN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int SESSIONS_PER_COMMAND_MAX = 512;

    /** Since when the expirer has seen a session unused. */
    static final class IdleTimer {
        private long epoch;
        private long lastUsedIndex;
        private long sinceNanos;
        private boolean proposed;
    }

    private final SessionTable table;
    private final int sessionsPerCommand;

    /** Timers of an earlier epoch start again. */
    private long epoch = 1;

    private long scannedEpoch;
    private long scannedAtNanos;

    /**
     * @param bodyBytesMax the size of the largest command body that fits into a log entry
     */
    public SessionExpirer(SessionTable table, int bodyBytesMax) {
        this.table = table;
        this.sessionsPerCommand =
                Math.clamp(bodyBytesMax / Long.BYTES, 1, SESSIONS_PER_COMMAND_MAX);
    }

    /** Gives every session its whole timeout again, from the next scan on. */
    public void restartTimers() {
        epoch++;
    }

    /**
     * Proposes the expiry of the sessions that are due. Call it regularly on the leader.
     *
     * @param propose appends the command to the log, and returns false if it cannot
     */
    public void expireIdle(long now, Predicate<NodeCommand.ExpireSessions> propose) {
        if (table.isEmpty()
                || (scannedEpoch == epoch && now - scannedAtNanos < SCAN_INTERVAL_NANOS)) {
            return;
        }
        scannedEpoch = epoch;
        scannedAtNanos = now;
        List<IdleTimer> due = new ArrayList<>();
        for (Session session : table.sessions()) {
            if (advanceTimer(session, now) && due.size() < sessionsPerCommand) {
                due.add(session.timer);
            }
        }
        // An appended command is lost only with the leadership, which restarts the timers.
        if (!due.isEmpty() && propose.test(commandFor(due))) {
            due.forEach(timer -> timer.proposed = true);
        }
    }

    /** Returns whether the session's expiry is due and not yet proposed. */
    private boolean advanceTimer(Session session, long now) {
        IdleTimer timer = session.timer;
        long lastUsedIndex = session.lastUsedIndex;
        if (timer.epoch != epoch || timer.lastUsedIndex != lastUsedIndex) {
            timer.epoch = epoch;
            timer.lastUsedIndex = lastUsedIndex;
            timer.sinceNanos = now;
            timer.proposed = false;
        }
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(session.idleTimeoutMillis);
        return !timer.proposed && now - timer.sinceNanos >= timeoutNanos;
    }

    private static NodeCommand.ExpireSessions commandFor(List<IdleTimer> due) {
        return new NodeCommand.ExpireSessions(
                SessionCommand.CLUSTER_VERSION,
                due.stream().map(timer -> timer.lastUsedIndex).toList());
    }
}
