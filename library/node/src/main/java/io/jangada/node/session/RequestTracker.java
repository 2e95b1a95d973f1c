package io.jangada.node.session;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.TreeSet;

/**
 * The client's side of one session: allocates sequence numbers within the {@linkplain
 * SessionLimits#WINDOW window}, and tracks the first incomplete one. Use one tracker for the whole
 * life of a session. It is thread-safe and never blocks.
 */
public final class RequestTracker {
    private final SessionId session;
    private final TreeSet<Long> incomplete = new TreeSet<>();
    private long nextSequence = 1;

    /** Creates the tracker of a session that has sent no request yet. */
    public RequestTracker(SessionId session) {
        this.session = Objects.requireNonNull(session, "session");
    }

    /** Returns the session whose requests this tracks. */
    public SessionId session() {
        return session;
    }

    /**
     * Starts a request and returns the id for all of its attempts. Returns null if the window is
     * full, which it stays until the oldest incomplete request completes.
     */
    public synchronized @Nullable RequestId tryBegin() {
        long firstIncomplete = incomplete.isEmpty() ? nextSequence : incomplete.first();
        if (nextSequence - firstIncomplete >= SessionLimits.WINDOW) {
            return null;
        }
        incomplete.add(nextSequence);
        return new RequestId(session, nextSequence++, firstIncomplete);
    }

    /**
     * Ends a request that the client will not send again, because it has an answer or gives up.
     * Later requests then let the cluster forget it. A second call has no effect.
     *
     * @throws IllegalArgumentException if the request belongs to another session
     */
    public synchronized void complete(RequestId request) {
        if (!request.session().equals(session)) {
            throw new IllegalArgumentException(
                    "the request belongs to session " + request.session() + ", not " + session);
        }
        incomplete.remove(request.sequence());
    }

    /** Returns the number of requests that have begun and are not complete. */
    public synchronized int inFlight() {
        return incomplete.size();
    }
}
