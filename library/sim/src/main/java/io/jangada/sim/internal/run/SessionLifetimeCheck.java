package io.jangada.sim.internal.run;

import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.session.SessionId;
import io.jangada.node.session.SessionLimits;
import io.jangada.raft.internal.Raft;
import io.jangada.sim.internal.cluster.CoreStep;
import io.jangada.sim.internal.cluster.SimHost;
import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.world.SessionCase;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Checks the part of I15 on how sessions end: only through the log, never early, and for good.
 *
 * <p>It does not trust the table's account of a session's last use. Clients report each attempt
 * that the session answered, with the members' clocks at the time of sending. An expiry is early if
 * the clock of the leader that proposed it had advanced by less than the timeout since then.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public final class SessionLifetimeCheck {

    /** The readings of all members' clocks at one moment. */
    public static final class Moment {
        private final long nowNanos;
        private final long[] clockNanos;

        private Moment(long nowNanos, long[] clockNanos) {
            this.nowNanos = nowNanos;
            this.clockNanos = clockNanos;
        }
    }

    private record EntryId(long index, long term) {}

    private record Expiry(int leader, Moment proposed, List<Long> lastUsedIndexes) {
        long nanosSince(Moment earlier) {
            return proposed.clockNanos[leader] - earlier.clockNanos[leader];
        }
    }

    /** A session whose id a client has learned. */
    private static final class Session {
        final SessionId id;
        final Duration timeout;
        Moment lastUse;
        boolean closeSent;
        boolean refused;
        boolean mayBeEvicted;

        /** It ended after the first of these indexes, and at most at the second; 0 while open. */
        long endedAfter;

        long endedBy;

        Session(SessionId id, Duration timeout, Moment lastUse) {
            this.id = id;
            this.timeout = timeout;
            this.lastUse = lastUse;
        }
    }

    private final SimWorld<?> world;
    private final Map<EntryId, Expiry> proposedExpiries = new LinkedHashMap<>();
    private final TreeMap<Long, Expiry> committedExpiries = new TreeMap<>();
    private final Map<SessionId, Session> sessions = new LinkedHashMap<>();
    private final List<Session> open = new ArrayList<>();
    private final Map<Long, SessionId> usedAt = new LinkedHashMap<>();
    private Map<SessionId, Long> table = new LinkedHashMap<>();
    private long tableIndex;
    private long committedIndex;

    SessionLifetimeCheck(SimWorld<?> world) {
        this.world = world;
    }

    /** Reads the members' clocks. */
    public Moment now() {
        long now = world.now();
        return new Moment(
                now, world.hosts().stream().mapToLong(host -> host.clock.read(now)).toArray());
    }

    /** Whether a member has lost the result at {@code index} with a corrupt checkpoint. */
    public boolean isResultLost(long index) {
        return world.lostResults().contains(index);
    }

    /** Records that a request to open a session, sent at {@code sent}, has returned {@code id}. */
    public void onOpened(SessionId id, Duration timeout, Moment sent) {
        Session session = new Session(id, timeout, sent);
        if (sessions.put(id, session) != null) {
            report("two clients were given the session " + id);
        } else if (id.index() <= tableIndex && !table.containsKey(id)) {
            end(session, id.index(), tableIndex);
        } else {
            open.add(session);
        }
    }

    /** Records that the session was still open for an attempt that was sent at {@code sent}. */
    public void onUsed(SessionId id, Moment sent) {
        Session session = session(id);
        if (sent.nowNanos > session.lastUse.nowNanos) {
            session.lastUse = sent;
            if (session.endedBy > 0) {
                checkEnd(session);
            }
        }
    }

    /** Records that a client is about to close the session. */
    public void onCloseSent(SessionId id) {
        session(id).closeSent = true;
    }

    /** Records that a member has refused a request because it does not know the session. */
    public void onRefused(SessionId id) {
        session(id).refused = true;
    }

    private Session session(SessionId id) {
        return Objects.requireNonNull(sessions.get(id), "the session's opening was not reported");
    }

    /** Called after each step of a member's core. */
    void onStep(SimHost<?> host, CoreStep step) {
        Raft raft = step.raft();
        if (step.proposedCommand() instanceof NodeCommand.ExpireSessions command) {
            long index = raft.status().lastLogIndex();
            proposedExpiries.put(
                    new EntryId(index, raft.term(index)),
                    new Expiry(host.number, now(), command.lastUsedIndexes()));
        }
        while (committedIndex < raft.status().commitIndex()) {
            long index = ++committedIndex;
            Expiry expiry = proposedExpiries.remove(new EntryId(index, raft.term(index)));
            if (expiry != null) {
                committedExpiries.put(index, expiry);
            }
        }
    }

    void onExecuted(long index, SessionId id) {
        Session session = sessions.get(id);
        if (session != null && session.endedBy > 0 && index > session.endedBy) {
            report(
                    "entry %d executed a request of session %s, which had ended by entry %d"
                            .formatted(index, id, session.endedBy));
        }
    }

    /** Takes the table at the highest index that any member has applied. */
    void onTable(long index, Map<SessionId, Long> next) {
        next.forEach((id, lastUsedIndex) -> {
            usedAt.put(lastUsedIndex, id);
            Session session = sessions.get(id);
            if (session != null && (session.endedBy > 0 || session.refused)) {
                report(
                        "session %s is open after entry %d, although it had ended or was refused"
                                .formatted(id, index));
            }
        });
        for (Session session : open) {
            if (session.id.index() <= index && !next.containsKey(session.id)) {
                end(session, Math.max(tableIndex, session.id.index()), index);
            }
        }
        open.removeIf(session -> session.endedBy > 0);
        for (Expiry expiry : expiries(tableIndex, index)) {
            if (expiry.lastUsedIndexes().stream().map(usedAt::get).anyMatch(next::containsKey)) {
                world.count(SessionCase.EXPIRY_OVERTAKEN.label());
            }
        }
        table = next;
        tableIndex = index;
    }

    private Collection<Expiry> expiries(long after, long upTo) {
        return committedExpiries.subMap(after, false, upTo, true).values();
    }

    private void end(Session session, long after, long by) {
        session.endedAfter = after;
        session.endedBy = by;
        session.mayBeEvicted = table.size() + by - after > SessionLimits.SESSIONS_MAX;
        world.count(checkEnd(session).label());
    }

    /** Checks that the session had a reason to end, and returns that reason. */
    private SessionCase checkEnd(Session session) {
        if (session.closeSent) {
            return SessionCase.CLOSED;
        }
        OptionalLong idleNanos =
                expiries(session.endedAfter, session.endedBy).stream()
                        .mapToLong(expiry -> expiry.nanosSince(session.lastUse))
                        .max();
        if (idleNanos.isPresent() && idleNanos.getAsLong() >= session.timeout.toNanos()) {
            return SessionCase.EXPIRED;
        }
        if (!session.mayBeEvicted) {
            String how =
                    idleNanos.isEmpty()
                            ? "without an expiry in the log"
                            : "after %d ms without a use, but its timeout is %d ms"
                                    .formatted(
                                            Math.max(0, idleNanos.getAsLong()) / 1_000_000,
                                            session.timeout.toMillis());
            report("session %s ended by entry %d %s".formatted(session.id, session.endedBy, how));
        }
        return SessionCase.EVICTED;
    }

    private void report(String sentence) {
        world.report("I15", sentence);
    }
}
