package io.jangada.embedded;

import io.jangada.node.Reason;

import org.jspecify.annotations.Nullable;

/**
 * The failure of a read or an administrative request. As with every {@code CompletableFuture}, it
 * arrives as the cause of a {@code CompletionException} or an {@code ExecutionException}.
 */
public final class RaftException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final FailureReason reason;
    private final boolean mayHaveTakenEffect;

    RaftException(FailureReason reason, String message) {
        this(reason, message, false);
    }

    RaftException(FailureReason reason, String message, boolean mayHaveTakenEffect) {
        this(reason, message, mayHaveTakenEffect, null);
    }

    RaftException(
            FailureReason reason,
            String message,
            boolean mayHaveTakenEffect,
            @Nullable Throwable cause) {
        // The stack trace would show one of the member's threads, not the caller.
        super(message, cause, /* enableSuppression= */ true, /* writableStackTrace= */ false);
        this.reason = reason;
        this.mayHaveTakenEffect = mayHaveTakenEffect;
    }

    /** Translates the reason for which a request without an effect has failed. */
    static RaftException of(Reason reason) {
        return switch (reason) {
            case BUSY -> new RaftException(FailureReason.BUSY, "too many requests are pending");
            case BEHIND ->
                    new RaftException(
                            FailureReason.BEHIND,
                            "this member lags behind the leader; if this lasts, check whether the"
                                    + " state machine is slow or stuck in apply");
            case NO_LEADER ->
                    new RaftException(
                            FailureReason.NO_LEADER,
                            "no leader is known; a majority may be down or unreachable");
            case TIMED_OUT ->
                    new RaftException(FailureReason.TIMED_OUT, "the request has timed out");
            case NO_SPACE ->
                    new RaftException(FailureReason.NO_SPACE, "this member's disk is full");
            case TOO_LARGE ->
                    new RaftException(
                            FailureReason.TOO_LARGE,
                            "the command is larger than commandBytesMax, or than 8 MiB at cluster"
                                    + " version 1");
            case STOPPED -> new RaftException(FailureReason.STOPPED, "this member has stopped");
        };
    }

    /** Translates the reason for which a request with an effect has failed. */
    static RaftException ofWrite(Reason reason) {
        return reason.mayHaveBeenApplied() ? of(reason).asUnknown() : of(reason);
    }

    /** Returns the same failure for a request that may have taken effect. */
    RaftException asUnknown() {
        return new RaftException(reason, String.valueOf(getMessage()), true);
    }

    <R> RaftOutcome<R> toOutcome() {
        String message = String.valueOf(getMessage());
        return mayHaveTakenEffect
                ? new RaftOutcome.Unknown<>(reason, message)
                : new RaftOutcome.Rejected<>(reason, message);
    }

    /** Returns why the request failed. */
    public FailureReason reason() {
        return reason;
    }

    /**
     * Returns whether the request may have taken effect, or may still do so. Administrative
     * requests name their target state, so repeating one is safe either way.
     */
    public boolean mayHaveTakenEffect() {
        return mayHaveTakenEffect;
    }
}
