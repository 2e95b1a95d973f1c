package io.jangada.client.internal.retry;

import io.jangada.client.internal.retry.Decision.Again;
import io.jangada.client.internal.retry.Decision.GiveUp;
import io.jangada.client.internal.retry.Decision.Outcome;

/**
 * The retry policy, as pure functions. All times are nanoseconds of one monotonic clock.
 *
 * <p>A call tries a majority of the endpoints without waiting, because one member being down says
 * nothing about the others. After each such round it backs off. The backoff doubles per round up to
 * a limit, with jitter, so that clients that failed together do not retry together.
 *
 * <p>Internal to Jangada: public only for its other modules.
 *
 * @param attemptsMax the most attempts per call, at least 1
 * @param delayNanosMin the first backoff, positive
 * @param delayNanosMax the longest backoff, before jitter
 * @param attemptNanosMax the timeout of a first attempt that could be retried on another endpoint
 */
public record Retry(int attemptsMax, long delayNanosMin, long delayNanosMax, long attemptNanosMax) {

    private static final long MILLISECOND = 1_000_000;

    /** The default policy: 100 attempts, backoff from 25 ms to 500 ms, and 2 s per attempt. */
    public static final Retry STANDARD =
            new Retry(100, 25 * MILLISECOND, 500 * MILLISECOND, 2_000 * MILLISECOND);

    /** Like {@link #STANDARD}, without a limit on attempts. Watches use it. */
    public static final Retry ENDLESS =
            new Retry(
                    Integer.MAX_VALUE,
                    STANDARD.delayNanosMin,
                    STANDARD.delayNanosMax,
                    STANDARD.attemptNanosMax);

    public Retry {
        if (attemptsMax < 1
                || delayNanosMin < 1
                || delayNanosMax < delayNanosMin
                || attemptNanosMax < 1) {
            throw new IllegalArgumentException(
                    "all values must be positive and delayNanosMax at least delayNanosMin, were attemptsMax=%d delayNanosMin=%d delayNanosMax=%d attemptNanosMax=%d"
                            .formatted(attemptsMax, delayNanosMin, delayNanosMax, attemptNanosMax));
        }
    }

    /**
     * Decides what to do after a failed attempt.
     *
     * @param idempotent whether the call is idempotent
     * @param attempt the number of the failed attempt, counted from 1
     * @param endpoints the number of endpoints, at least 1
     * @param deadlineNanos the time at which the caller stops waiting
     * @param jitter a random number in [0, 1), for jitter
     */
    public Decision decide(
            boolean idempotent,
            Failure failure,
            int attempt,
            int endpoints,
            long nowNanos,
            long deadlineNanos,
            double jitter) {
        return switch (failure) {
            case REFUSED -> new GiveUp(Outcome.FAILED);
            case NOT_SENT -> retryOrGiveUp(attempt, endpoints, nowNanos, deadlineNanos, jitter);
            case UNAVAILABLE, SLOW ->
                    idempotent
                            ? retryOrGiveUp(attempt, endpoints, nowNanos, deadlineNanos, jitter)
                            : new GiveUp(Outcome.UNKNOWN);
            case BROKEN -> new GiveUp(idempotent ? Outcome.FAILED : Outcome.UNKNOWN);
        };
    }

    /**
     * Returns the timeout for one attempt. Only an idempotent call can abandon a slow server; any
     * other call waits until its deadline, because no other server can report its outcome. The
     * timeout doubles after each slow attempt, in case the request itself is slow.
     *
     * @param slowAttempts the number of attempts of this call that have timed out
     */
    public long attemptNanos(
            boolean idempotent,
            int endpoints,
            int slowAttempts,
            long nowNanos,
            long deadlineNanos) {
        long remainingNanos = Math.max(0, deadlineNanos - nowNanos);
        return idempotent && endpoints > 1
                ? Math.min(remainingNanos, attemptNanosMax << Math.min(slowAttempts, 20))
                : remainingNanos;
    }

    /**
     * Retries if attempts and time remain. Callers ensure that the earlier attempts had no effect
     * or that the call is idempotent.
     */
    private Decision retryOrGiveUp(
            int attempt, int endpoints, long nowNanos, long deadlineNanos, double jitter) {
        long delay = delayNanos(attempt, endpoints, jitter);
        boolean tooLate = nowNanos - deadlineNanos + delay >= 0;
        return attempt >= attemptsMax || tooLate ? new GiveUp(Outcome.FAILED) : new Again(delay);
    }

    private long delayNanos(int attempt, int endpoints, double jitter) {
        int majority = endpoints / 2 + 1;
        if (attempt % majority != 0) {
            return 0;
        }
        int doublings = Math.min(attempt / majority - 1, 20);
        long backoffNanos = Math.min(delayNanosMax, delayNanosMin << doublings);
        return (long) (backoffNanos * (0.5 + jitter));
    }
}
