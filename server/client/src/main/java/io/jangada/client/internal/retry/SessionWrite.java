package io.jangada.client.internal.retry;

import io.jangada.client.internal.retry.Decision.GiveUp;
import io.jangada.client.internal.retry.Decision.Outcome;
import io.jangada.client.internal.retry.SessionPool.Slot;

import org.jspecify.annotations.Nullable;

/**
 * The retry policy of one write that uses a session if it can. The caller repeats these steps:
 *
 * <ol>
 *   <li>It selects an endpoint with {@link #route}, and does what {@link #next} says.
 *   <li>If a check or an opening has a result, it reports that to the {@link SessionPool} and calls
 *       {@code next} again. If one fails, that is an attempt that was {@link Failure#NOT_SENT}.
 *   <li>If the attempt fails, it asks {@link #decide}. Some rejections have a method of their own,
 *       which comes first.
 *   <li>When the write ends, for whatever reason, it calls {@link #complete}.
 * </ol>
 *
 * <p>The first attempt decides whether the write is in a session. If it is, every retry has the
 * same sequence number and goes to an endpoint that honours it. If it is not, the write is retried
 * only while it certainly had no effect. It starts afresh only when a server has confirmed that no
 * attempt had or will have an effect.
 *
 * <p>Not thread-safe: the attempts of a write never overlap.
 *
 * <p>Internal to Jangada: public only for its other modules.
 *
 * @param <S> the session ID
 */
public final class SessionWrite<S> {

    /**
     * After this many expired sessions a write does without one. A new session expires at once only
     * if the endpoints belong to different clusters, or see different users.
     */
    static final int EXPIRIES_MAX = 2;

    /** A larger request may be slow because of its size, and would be as slow on another server. */
    static final int ABANDONED_BYTES_MAX = 256 << 10;

    /** What the caller does next at an endpoint. */
    public enum Step {
        /** Find out whether the endpoint supports sessions. Concurrent writes share one check. */
        CHECK_ENDPOINT,
        /** Open a session. Concurrent writes share one opening. */
        OPEN_SESSION,
        /** Send the write with its session, sequence number and first incomplete number. */
        SEND_IN_SESSION,
        /** Send the write without a session. */
        SEND_WITHOUT_SESSION,
        /** Send nothing, because the endpoint would ignore the session. The attempt is not sent. */
        SKIP_ENDPOINT
    }

    private final SessionPool<S> pool;
    private final Retry retry;
    private final int requestBytes;
    private @Nullable Slot<S> slot;
    private boolean withoutSession;
    private boolean mayHaveBeenApplied;
    private int expiries;

    SessionWrite(SessionPool<S> pool, Retry retry, int requestBytes) {
        this.requestBytes = requestBytes;
        this.pool = pool;
        this.retry = retry;
    }

    /**
     * Returns the endpoint for the next attempt: {@code preferred}, or the next one after it if
     * this write is in a session and {@code preferred} is known not to support sessions.
     */
    public int route(int preferred, long nowNanos) {
        for (int i = 0; slot != null && i < pool.endpoints(); i++) {
            int candidate = (preferred + i) % pool.endpoints();
            if (!pool.isUnsupported(candidate, nowNanos)) {
                return candidate;
            }
        }
        return preferred;
    }

    /** Returns the next step at the endpoint. Takes a sequence number before the first attempt. */
    public Step next(int endpoint, long nowNanos) {
        if (withoutSession) {
            return Step.SEND_WITHOUT_SESSION;
        }
        if (!pool.isSupported(endpoint)) {
            if (pool.claimCheck(endpoint, nowNanos)) {
                return Step.CHECK_ENDPOINT;
            }
            return slot == null ? proceedWithoutSession() : Step.SKIP_ENDPOINT;
        }
        if (slot == null) {
            slot = pool.acquire(nowNanos);
        }
        if (slot != null) {
            return Step.SEND_IN_SESSION;
        }
        return pool.claimOpen(nowNanos) ? Step.OPEN_SESSION : proceedWithoutSession();
    }

    private Step proceedWithoutSession() {
        withoutSession = true;
        return Step.SEND_WITHOUT_SESSION;
    }

    /** Returns whether the write holds a sequence number, which makes a retry safe. */
    public boolean hasSession() {
        return slot != null;
    }

    /** Returns the write's session. Call it only after {@link Step#SEND_IN_SESSION}. */
    public S session() {
        return slot().session().id;
    }

    /** Returns the write's sequence number. Call it only after {@link Step#SEND_IN_SESSION}. */
    public long sequence() {
        return slot().sequence();
    }

    /**
     * Returns the lowest sequence number that a write of this session may still send. Call it only
     * after {@link Step#SEND_IN_SESSION}.
     */
    public long firstIncomplete() {
        return pool.firstIncomplete(slot());
    }

    private Slot<S> slot() {
        if (slot == null) {
            throw new IllegalStateException("the write has no session");
        }
        return slot;
    }

    /** Returns whether an attempt so far may have been applied, or may still be applied. */
    public boolean mayHaveBeenApplied() {
        return mayHaveBeenApplied;
    }

    /**
     * Returns the timeout for the next step; see {@link Retry#attemptNanos}. A write waits for a
     * slow server until its deadline if it has no session or is large.
     */
    public long attemptNanos(int slowAttempts, long nowNanos, long deadlineNanos) {
        boolean mayAbandon = !withoutSession && requestBytes <= ABANDONED_BYTES_MAX;
        return retry.attemptNanos(
                mayAbandon, pool.endpoints(), slowAttempts, nowNanos, deadlineNanos);
    }

    /**
     * Decides what to do after a failed attempt; see {@link Retry#decide}. Once an attempt may have
     * been applied, a later one that is rejected or not sent does not make the outcome definite.
     */
    public Decision decide(
            Failure failure, int attempt, long nowNanos, long deadlineNanos, double jitter) {
        mayHaveBeenApplied |= failure != Failure.NOT_SENT && failure != Failure.REFUSED;
        Decision decision =
                retry.decide(
                        hasSession(),
                        failure,
                        attempt,
                        pool.endpoints(),
                        nowNanos,
                        deadlineNanos,
                        jitter);
        return decision instanceof GiveUp && mayHaveBeenApplied
                ? new GiveUp(Outcome.UNKNOWN)
                : decision;
    }

    /**
     * Records that the session holds a rejection as this write's outcome, so that no attempt had or
     * will have an effect. A further attempt, for example with a new auth token, gets a new
     * sequence number, because the old one would only repeat the rejection.
     */
    public void onRecordedRejection() {
        complete();
        mayHaveBeenApplied = false;
    }

    /**
     * Records that the server does not know the write's session, which no later write then uses.
     *
     * @return true if the caller should start the next attempt at once, which is in a new session;
     *     false if an earlier attempt may have been applied, so that this one is {@link
     *     Failure#REFUSED}
     */
    public boolean onSessionExpired() {
        if (slot == null) {
            return false;
        }
        pool.discard(slot.session());
        if (mayHaveBeenApplied) {
            return false;
        }
        complete();
        withoutSession = ++expiries >= EXPIRIES_MAX;
        return true;
    }

    /**
     * Classifies a rejection by an overloaded server. It ends the write, as it does without a
     * session, unless only a further attempt can learn the outcome.
     */
    public Failure classifyBusy() {
        return mayHaveBeenApplied ? Failure.NOT_SENT : Failure.REFUSED;
    }

    /**
     * Ends the write, whether it succeeded, failed or was cancelled. The session's first incomplete
     * number can then pass it, after which the servers reject a delayed copy.
     */
    public void complete() {
        if (slot != null) {
            pool.release(slot);
            slot = null;
        }
    }
}
