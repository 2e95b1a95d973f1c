package io.jangada.node.internal.session;

import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.internal.wire.SessionCommand;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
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

    /** Ended sessions may stay in the queue up to this fraction of the open ones. */
    private static final int ENDED_DIVISOR = 16;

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

    /** The sessions whose timers run, up to {@link #queuedIndex}. */
    private final TreeSet<Session> byDeadline = new TreeSet<>(SessionExpirer::compareDeadlines);

    private long queuedIndex = -1;
    private long restoreCount;
    private long visits;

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
        clearQueue();
    }

    private void clearQueue() {
        byDeadline.clear();
        queuedIndex = -1;
    }

    /** The number of times that a scan has examined a session. */
    long visits() {
        return visits;
    }

    /**
     * Proposes the expiry of the sessions that are due. Call it regularly on the leader.
     *
     * @param propose appends the command to the log, and returns false if it cannot
     */
    public void expireIdle(long now, Predicate<NodeCommand.ExpireSessions> propose) {
        if (table.isEmpty()) {
            clearQueue();
            return;
        }
        if (scannedEpoch == epoch && now - scannedAtNanos < SCAN_INTERVAL_NANOS) {
            return;
        }
        scannedEpoch = epoch;
        scannedAtNanos = now;
        queueUsedSessions(now);
        List<IdleTimer> due = findDue(now);
        // An appended command is lost only with the leadership, which restarts the timers.
        if (!due.isEmpty() && propose.test(commandFor(due))) {
            due.forEach(timer -> timer.proposed = true);
        }
    }

    /** The time until {@link #expireIdle} has work; {@link Long#MAX_VALUE} if never. */
    public long nanosUntilDue(long now) {
        if (!table.usedAfter(queuedIndex).isEmpty()) {
            return 0;
        }
        return byDeadline.isEmpty() ? Long.MAX_VALUE : deadlineNanos(byDeadline.first()) - now;
    }

    private void queueUsedSessions(long now) {
        long restores = table.restoreCount();
        int open = table.sessionCount();
        if (restores != restoreCount || byDeadline.size() - open > open / ENDED_DIVISOR) {
            restoreCount = restores;
            clearQueue();
        }
        for (Map.Entry<Long, Session> used : table.usedAfter(queuedIndex).entrySet()) {
            visits++;
            Session session = used.getValue();
            byDeadline.remove(session);
            advanceTimer(session, now);
            byDeadline.add(session);
            queuedIndex = used.getKey();
        }
    }

    /** Returns one command's worth of the timers that ran out first, in the sessions' order. */
    private List<IdleTimer> findDue(long now) {
        List<Session> due = new ArrayList<>();
        Iterator<Session> queued = byDeadline.iterator();
        while (queued.hasNext() && due.size() < sessionsPerCommand) {
            visits++;
            Session session = queued.next();
            if (now - deadlineNanos(session) < 0) {
                break;
            }
            if (session.timer.proposed || table.find(session.id) == null) {
                queued.remove();
            } else {
                due.add(session);
            }
        }
        due.sort(Comparator.comparingLong(session -> session.id.index()));
        return due.stream().map(session -> session.timer).toList();
    }

    private static long deadlineNanos(Session session) {
        return session.timer.sinceNanos + TimeUnit.MILLISECONDS.toNanos(session.idleTimeoutMillis);
    }

    private static int compareDeadlines(Session one, Session other) {
        int order = Long.signum(deadlineNanos(one) - deadlineNanos(other));
        return order != 0 ? order : Long.compare(one.id.index(), other.id.index());
    }

    private void advanceTimer(Session session, long now) {
        IdleTimer timer = session.timer;
        long lastUsedIndex = session.lastUsedIndex;
        if (timer.epoch != epoch || timer.lastUsedIndex != lastUsedIndex) {
            timer.epoch = epoch;
            timer.lastUsedIndex = lastUsedIndex;
            timer.sinceNanos = now;
            timer.proposed = false;
        }
    }

    private static NodeCommand.ExpireSessions commandFor(List<IdleTimer> due) {
        return new NodeCommand.ExpireSessions(
                SessionCommand.CLUSTER_VERSION,
                due.stream().map(timer -> timer.lastUsedIndex).toList());
    }
}
