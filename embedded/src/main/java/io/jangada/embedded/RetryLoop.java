package io.jangada.embedded;

import io.jangada.node.Node;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Repeats the attempts of one request until it succeeds, fails for good or reaches its deadline. It
 * remembers whether any attempt may have taken effect, so that a later refusal cannot hide that.
 *
 * <p>Attempts run one after the other, on the member's threads or its timer, and must not block.
 * Thread-safe.
 */
final class RetryLoop<T extends @Nullable Object> {
    private static final long PAUSE_MIN_MILLIS = 5;
    private static final long PAUSE_MAX_MILLIS = 200;

    private final Function<RetryLoop<T>, CompletableFuture<T>> attempt;
    private final RequestGate gate;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    // Guarded by this.
    private RaftException lastFailure;
    private boolean mayHaveTakenEffect;
    private boolean writeInFlight;
    private boolean ended;
    private long pauseMillis = PAUSE_MIN_MILLIS;

    private RetryLoop(
            Duration timeout,
            RequestGate gate,
            Function<RetryLoop<T>, CompletableFuture<T>> attempt) {
        this.attempt = attempt;
        this.gate = gate;
        this.lastFailure =
                new RaftException(
                        FailureReason.TIMED_OUT,
                        "no response within %d ms; a majority may be down or unreachable"
                                .formatted(timeout.toMillis()));
    }

    /**
     * Starts a request.
     *
     * @param gate tells when the member takes no more requests
     * @param attempt makes one attempt, which fails with a {@link RaftException}
     */
    static <T extends @Nullable Object> CompletableFuture<T> run(
            Duration timeout,
            RequestGate gate,
            Function<RetryLoop<T>, CompletableFuture<T>> attempt) {
        RetryLoop<T> loop = new RetryLoop<>(timeout, gate, attempt);
        gate.environment()
                .scheduleUnlessDone(loop.result, timeout.toNanos(), () -> loop.fail(null));
        loop.next();
        return loop.result;
    }

    /** Completes with the read index once a read is linearizable. */
    static CompletableFuture<Long> readBarrier(Node<?> node) {
        return node.read().thenApply(NodeOutcomes::indexOf);
    }

    /**
     * An attempt calls this before it sends something that may take effect. It throws if the
     * request has already been reported as failed.
     */
    synchronized void beginWrite() {
        if (ended) {
            throw lastFailure;
        }
        writeInFlight = true;
    }

    private void next() {
        if (result.isDone()) {
            return;
        }
        RaftException refusal = gate.stopped();
        if (refusal != null) {
            fail(refusal);
            return;
        }
        var unused =
                CompletableFuture.completedFuture(this)
                        .thenCompose(attempt)
                        .whenComplete(this::onAttemptEnded);
    }

    private void onAttemptEnded(T value, @Nullable Throwable thrown) {
        if (thrown == null) {
            result.complete(value);
        } else if (RequestGate.unwrap(thrown) instanceof RaftException failure) {
            long pause = recordFailure(failure);
            if (isTransient(failure.reason())) {
                var unused =
                        gate.environment()
                                .timer()
                                .schedule(this::next, pause, TimeUnit.MILLISECONDS);
            } else {
                fail(failure);
            }
        } else {
            result.completeExceptionally(thrown);
        }
    }

    /** Returns the pause before the next attempt. */
    private synchronized long recordFailure(RaftException failure) {
        lastFailure = failure;
        mayHaveTakenEffect |= failure.mayHaveTakenEffect();
        writeInFlight = false;
        long pause = pauseMillis;
        pauseMillis = Math.min(2 * pause, PAUSE_MAX_MILLIS);
        return pause;
    }

    /** After {@code STOPPED} the next round fails at once, with the cause of the stop. */
    private static boolean isTransient(FailureReason reason) {
        return switch (reason) {
            case BUSY, NO_LEADER, BEHIND, NO_SPACE, TIMED_OUT, STOPPED -> true;
            case TOO_LARGE, SESSION_EXPIRED, UNSUPPORTED, INVALID -> false;
        };
    }

    /** Ends the request with {@code failure}, or with the last attempt's if that is null. */
    void fail(@Nullable RaftException failure) {
        RaftException reported;
        synchronized (this) {
            ended = true;
            reported = failure == null ? lastFailure : failure;
            if (mayHaveTakenEffect || writeInFlight) {
                reported = reported.asUnknown();
            }
        }
        result.completeExceptionally(reported);
    }
}
