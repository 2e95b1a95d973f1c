package io.jangada.client;

import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.Status;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Attaches an auth token to each call. Logs in when a token is first needed, and again when a
 * server rejects the token. Thread-safe.
 */
final class TokenCredentials extends CallCredentials {
    /** The most token refreshes for one call. */
    static final int REFRESHES_MAX = 3;

    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * Servers reject a stale token with these texts. The request had no effect and may be retried.
     */
    private static final String INVALID_TOKEN = "etcdserver: invalid auth token";

    private static final String OLD_AUTH_REVISION = "etcdserver: revision of auth store is old";
    private static final String EMPTY_USER_NAME = "etcdserver: user name is empty";

    private final Supplier<CompletableFuture<String>> login;
    private @Nullable CompletableFuture<String> token;

    /** The number of tokens discarded so far. */
    private long generation;

    /**
     * Creates credentials that obtain their tokens from {@code login}, which yields an empty token
     * while authentication is off.
     */
    TokenCredentials(Supplier<CompletableFuture<String>> login) {
        this.login = login;
    }

    private synchronized CompletableFuture<String> token() {
        CompletableFuture<String> current = token;
        if (current == null || current.isCompletedExceptionally()) {
            current = login.get();
            token = current;
        }
        return current;
    }

    /** Returns the generation of the current token, to pass to {@link #invalidateIfStale}. */
    synchronized long generation() {
        return generation;
    }

    /**
     * Returns whether the error means a stale token, so that the call may be retried. If so,
     * discards the token unless another call has already done that.
     *
     * @param usedGeneration the token generation from before the call
     */
    synchronized boolean invalidateIfStale(@Nullable String errorText, long usedGeneration) {
        if (!isStale(errorText)) {
            return false;
        }
        if (generation == usedGeneration) {
            generation++;
            token = null;
        }
        return true;
    }

    /** Returns whether the error means that the call needs a new token. */
    static boolean isStale(@Nullable String errorText) {
        return errorText != null
                && (errorText.contains(INVALID_TOKEN)
                        || errorText.contains(OLD_AUTH_REVISION)
                        || errorText.contains(EMPTY_USER_NAME));
    }

    @Override
    public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier out) {
        var _ =
                token().whenComplete((text, failure) -> {
                    if (failure != null) {
                        out.fail(toStatus(failure));
                        return;
                    }
                    Metadata headers = new Metadata();
                    if (!text.isEmpty()) {
                        headers.put(TOKEN, text);
                    }
                    out.apply(headers);
                });
    }

    private static Status toStatus(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null
                        ? failure.getCause()
                        : failure;
        boolean retryable =
                cause instanceof CallException.TimedOut
                        || FailureClassifier.isBusy(cause.getMessage())
                        || (cause instanceof CallException refused
                                && refused.code().equals("UNAVAILABLE"));
        // gRPC replaces most other codes that come from call credentials.
        return (retryable ? Status.UNAVAILABLE : Status.UNAUTHENTICATED)
                .withDescription(cause.getMessage());
    }
}
