package io.jangada.embedded;

import org.jspecify.annotations.Nullable;

/**
 * The failure of a read or an administrative request. As with every {@code CompletableFuture}, it
 * arrives as the cause of a {@code CompletionException} or an {@code ExecutionException}.
 */
public final class RaftException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final FailureReason reason;
    private final boolean mayHaveTakenEffect;

    /** Creates an exception without a stack trace, as a member does. */
    public RaftException(
            FailureReason reason,
            String message,
            boolean mayHaveTakenEffect,
            @Nullable Throwable cause) {
        // The stack trace would show one of the member's threads, not the caller.
        super(message, cause, /* enableSuppression= */ true, /* writableStackTrace= */ false);
        this.reason = reason;
        this.mayHaveTakenEffect = mayHaveTakenEffect;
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
