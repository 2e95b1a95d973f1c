package io.jangada.embedded;

import io.jangada.embedded.internal.host.HostEnvironment;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The way of every request between the application and the member. It refuses requests that cannot
 * start, and moves the completion of the others from the member's threads to the executor.
 *
 * <p>A request counts as pending until the executor takes its completion, so the limit also bounds
 * the queue of a blocked executor. Thread-safe.
 */
final class RequestGate {
    /** Above the node's own limits for proposals and reads together. */
    static final int PENDING_MAX = 1 << 17;

    private final HostEnvironment environment;
    private final Executor executor;
    private final Supplier<@Nullable String> stopReason;
    private final AtomicInteger pending = new AtomicInteger();

    /**
     * @param executor must neither block nor throw
     * @param stopReason why the member takes no requests, or null if it does
     */
    RequestGate(
            HostEnvironment environment, Executor executor, Supplier<@Nullable String> stopReason) {
        this.environment = environment;
        this.executor = executor;
        this.stopReason = stopReason;
    }

    /** The clock and the timer of the requests. */
    HostEnvironment environment() {
        return environment;
    }

    /** The failure for a request that would start now, or null if the member is running. */
    @Nullable RaftException stopped() {
        String reason = stopReason.get();
        return reason == null ? null : new RaftException(FailureReason.STOPPED, reason);
    }

    /** Starts a request whose failure is an exception. */
    <T extends @Nullable Object> CompletableFuture<T> submit(
            Supplier<CompletableFuture<T>> request) {
        return submit(request, CompletableFuture::failedFuture);
    }

    /** Starts a request whose failure is an outcome. */
    <R> CompletableFuture<RaftOutcome<R>> submitProposal(
            Supplier<CompletableFuture<RaftOutcome<R>>> request) {
        return submit(
                request, refusal -> CompletableFuture.completedFuture(refusal.<R>toOutcome()));
    }

    private <T extends @Nullable Object> CompletableFuture<T> submit(
            Supplier<CompletableFuture<T>> request,
            Function<RaftException, CompletableFuture<T>> refuse) {
        RaftException stopped = stopped();
        if (stopped != null) {
            return refuse.apply(stopped);
        }
        if (pending.incrementAndGet() > PENDING_MAX) {
            pending.decrementAndGet();
            return refuse.apply(
                    new RaftException(
                            FailureReason.BUSY,
                            PENDING_MAX + " requests wait for the cluster or for the executor"));
        }
        CompletableFuture<T> started;
        try {
            started = request.get();
        } catch (RuntimeException invalid) {
            pending.decrementAndGet();
            throw invalid;
        }
        CompletableFuture<T> delivered = new CompletableFuture<>();
        var unused =
                started.whenComplete((value, failure) ->
                        executor.execute(() -> deliver(delivered, value, failure)));
        return delivered;
    }

    private <T extends @Nullable Object> void deliver(
            CompletableFuture<T> future, T value, @Nullable Throwable failure) {
        pending.decrementAndGet();
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(unwrap(failure));
        }
    }

    /** Removes the wrapper that a dependent stage puts around an exception. */
    static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
