package io.jangada.client.internal.retry;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * The sessions of one client (Raft thesis §6.3), and what the client knows about each endpoint's
 * support for them. {@link #newWrite} returns the policy of one write. The caller talks to the
 * servers and reports the results here. All times are nanoseconds of one monotonic clock.
 *
 * <p>A write uses the oldest session that has room in its window. If every window is full, the
 * client opens another session. Beyond {@code sessionsMax} it writes without one, so that a write
 * never waits for other writes.
 *
 * <p>Thread-safe: all calls of a client share one instance. Its methods hold the monitor briefly
 * and call no other code.
 *
 * <p>Internal to Jangada: public only for its other modules.
 *
 * @param <S> the session ID
 */
public final class SessionPool<S> {

    /** How long a first refusal is believed. The time doubles with each further refusal. */
    static final long RECHECK_NANOS_MIN = 1_000_000_000L;

    static final long RECHECK_NANOS_MAX = 32 * RECHECK_NANOS_MIN;

    private final int sessionsMax;
    private final List<Session<S>> sessions = new ArrayList<>();
    private final boolean[] supported;
    private final Refusals[] endpointRefusals;
    private final Refusals openRefusals = new Refusals();
    private boolean closed;

    /**
     * Creates a pool without sessions, which knows nothing about the endpoints.
     *
     * @param endpoints the number of endpoints, at least 1; they are numbered from 0
     * @param sessionsMax the most sessions that are open at once, at least 1
     */
    public SessionPool(int endpoints, int sessionsMax) {
        if (endpoints < 1 || sessionsMax < 1) {
            throw new IllegalArgumentException(
                    "endpoints and sessionsMax must be positive, were %d and %d"
                            .formatted(endpoints, sessionsMax));
        }
        this.sessionsMax = sessionsMax;
        supported = new boolean[endpoints];
        endpointRefusals = new Refusals[endpoints];
        for (int i = 0; i < endpoints; i++) {
            endpointRefusals[i] = new Refusals();
        }
    }

    /** Like {@link #newWrite(Retry, int)}, for a small request. */
    public SessionWrite<S> newWrite(Retry retry) {
        return newWrite(retry, 0);
    }

    /** Returns the policy of a new write. The caller must {@link SessionWrite#complete} it. */
    public SessionWrite<S> newWrite(Retry retry, int requestBytes) {
        return new SessionWrite<>(this, retry, requestBytes);
    }

    /** Records whether the server behind the endpoint receives and honours session headers. */
    public synchronized void endpointChecked(
            int endpoint, boolean supportsSessions, long nowNanos) {
        supported[endpoint] = supportsSessions;
        if (supportsSessions) {
            endpointRefusals[endpoint].clear();
        } else {
            endpointRefusals[endpoint].add(nowNanos);
        }
    }

    /** Records that the endpoint's connection ended. The next one may reach another server. */
    public synchronized void endpointDisconnected(int endpoint) {
        supported[endpoint] = false;
        endpointRefusals[endpoint].clear();
    }

    /**
     * Adds a session that a server has opened.
     *
     * @param window how many sequence numbers the server accepts, from the first incomplete one
     * @param idleTimeoutNanos how long the server keeps the session without a request
     */
    public synchronized void opened(S id, int window, long idleTimeoutNanos, long nowNanos) {
        if (window < 1 || idleTimeoutNanos < 1) {
            throw new IllegalArgumentException(
                    "window and idleTimeoutNanos must be positive, were %d and %d"
                            .formatted(window, idleTimeoutNanos));
        }
        openRefusals.clear();
        if (!closed) {
            sessions.add(new Session<>(id, window, idleTimeoutNanos, nowNanos));
        }
    }

    /** Records that a server refused to open a session. New writes do without one for a while. */
    public synchronized void openRefused(long nowNanos) {
        openRefusals.add(nowNanos);
    }

    /** Returns the sessions that the caller should close. New writes no longer use a session. */
    public synchronized List<S> close() {
        closed = true;
        List<S> open = new ArrayList<>();
        for (Session<S> session : sessions) {
            open.add(session.id);
        }
        sessions.clear();
        return open;
    }

    int endpoints() {
        return supported.length;
    }

    /** Returns whether the endpoint's current connection is known to support sessions. */
    public synchronized boolean isSupported(int endpoint) {
        return supported[endpoint];
    }

    /** Returns whether the endpoint recently turned out not to support sessions. */
    synchronized boolean isUnsupported(int endpoint, long nowNanos) {
        return endpointRefusals[endpoint].isRecent(nowNanos);
    }

    /** Returns whether the calling write should check an endpoint that is not known to support. */
    synchronized boolean claimCheck(int endpoint, long nowNanos) {
        return !closed && endpointRefusals[endpoint].claimAttempt(nowNanos);
    }

    /** Returns whether the calling write, which found no room in a session, should open one. */
    synchronized boolean claimOpen(long nowNanos) {
        return !closed && sessions.size() < sessionsMax && openRefusals.claimAttempt(nowNanos);
    }

    /** Takes the next sequence number of the oldest session with room; null if none has room. */
    synchronized @Nullable Slot<S> acquire(long nowNanos) {
        sessions.removeIf(session -> session.mayExpireSoon(nowNanos));
        for (Session<S> session : sessions) {
            if (session.nextSequence - session.firstIncomplete() < session.window) {
                long sequence = session.nextSequence++;
                session.incomplete.add(sequence);
                session.lastUsedNanos = nowNanos;
                return new Slot<>(session, sequence);
            }
        }
        return null;
    }

    synchronized long firstIncomplete(Slot<S> slot) {
        return slot.session().firstIncomplete();
    }

    synchronized void release(Slot<S> slot) {
        slot.session().incomplete.remove(slot.sequence());
    }

    synchronized void discard(Session<S> session) {
        sessions.remove(session);
    }

    /** A sequence number of a session, held by one write. */
    record Slot<S>(Session<S> session, long sequence) {}

    /** One open session. The pool's monitor guards its state. */
    static final class Session<S> {
        final S id;
        private final int window;
        private final long idleTimeoutNanos;
        private final TreeSet<Long> incomplete = new TreeSet<>();
        private long nextSequence = 1;
        private long lastUsedNanos;

        private Session(S id, int window, long idleTimeoutNanos, long nowNanos) {
            this.id = id;
            this.window = window;
            this.idleTimeoutNanos = idleTimeoutNanos;
            this.lastUsedNanos = nowNanos;
        }

        private long firstIncomplete() {
            return incomplete.isEmpty() ? nextSequence : incomplete.first();
        }

        /**
         * A write in an expired session has an unknown outcome if its first response is lost, so
         * the client abandons a session well before the server does.
         */
        private boolean mayExpireSoon(long nowNanos) {
            return nowNanos - lastUsedNanos > idleTimeoutNanos / 2;
        }
    }

    /** Consecutive refusals of one request, and when to make that request again. */
    private static final class Refusals {
        private long backoffNanos;
        private long backoffEndNanos;

        void add(long nowNanos) {
            backoffNanos = Math.clamp(2 * backoffNanos, RECHECK_NANOS_MIN, RECHECK_NANOS_MAX);
            backoffEndNanos = nowNanos + backoffNanos;
        }

        void clear() {
            backoffNanos = 0;
        }

        boolean isRecent(long nowNanos) {
            return backoffNanos > 0 && nowNanos - backoffEndNanos < 0;
        }

        /** After a refusal, only one write per backoff waits for a new response. */
        boolean claimAttempt(long nowNanos) {
            if (isRecent(nowNanos)) {
                return false;
            }
            backoffEndNanos = nowNanos + backoffNanos;
            return true;
        }
    }
}
