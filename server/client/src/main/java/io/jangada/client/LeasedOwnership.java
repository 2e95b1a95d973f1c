package io.jangada.client;

import io.grpc.MethodDescriptor;
import io.jangada.client.internal.retry.Decision;
import io.jangada.client.internal.retry.Failure;
import io.jangada.client.internal.retry.Retry;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Ownership of a lock or of an election's leadership, backed by a lease that this class keeps
 * alive. Implements the waiting and releasing that {@link Lock} and {@link Lead} share.
 *
 * @param <R> the response to the Lock or Campaign request
 */
final class LeasedOwnership<R> implements AutoCloseable {
    /** In effect no timeout: the current owner may keep ownership for any length of time. */
    private static final Duration NO_TIMEOUT = Duration.ofDays(10_000);

    private static final String LEASE_EXPIRED =
            "the lease expired while waiting for the lock or the leadership";

    /** The most attempts to revoke the lease, in case servers fail during the release. */
    private static final int REVOKE_ATTEMPTS_MAX = 3;

    private final Client client;
    private final long lease;
    private final KeepAlive keepAlive;
    private @Nullable R response;

    private LeasedOwnership(Client client, long lease, KeepAlive keepAlive) {
        this.client = client;
        this.lease = lease;
        this.keepAlive = keepAlive;
    }

    private static <R> LeasedOwnership<R> withNewLease(Client client, long ttlSeconds) {
        long lease = client.grantLease(ttlSeconds).id();
        try {
            return new LeasedOwnership<>(client, lease, client.keepAlive(lease, ignored -> {}));
        } catch (CallException failure) {
            revoke(client, lease);
            throw failure;
        }
    }

    /**
     * Waits until ownership is acquired. If the server fails or the lease expires during the wait
     * (for example because this host was suspended), starts again at the back of the queue.
     *
     * <p>Each attempt uses a new lease, and so a new key. The failed server may still delete the
     * key of the earlier attempt, so that key must not be the one that proves ownership.
     */
    static <Q, R> LeasedOwnership<R> acquire(
            Client client,
            long ttlSeconds,
            MethodDescriptor<Q, R> method,
            LongFunction<Q> requestWithLease)
            throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return tryAcquire(client, ttlSeconds, method, requestWithLease);
            } catch (CallException.OutcomeUnknown failure) {
                backOffOrThrow(failure, attempt);
            }
        }
    }

    private static <Q, R> LeasedOwnership<R> tryAcquire(
            Client client,
            long ttlSeconds,
            MethodDescriptor<Q, R> method,
            LongFunction<Q> requestWithLease)
            throws InterruptedException {
        LeasedOwnership<R> ownership = withNewLease(client, ttlSeconds);
        boolean acquired = false;
        try {
            Q request = requestWithLease.apply(ownership.lease);
            CompletableFuture<R> response =
                    client.withTimeout(NO_TIMEOUT)
                            .async()
                            .call(UnaryRpc.waiting(method), request, Function.identity());
            var _ = ownership.lost().thenRun(() -> response.cancel(true));
            ownership.response = await(response);
            if (ownership.lost().isDone()) {
                throw new CallException.OutcomeUnknown("UNAVAILABLE", LEASE_EXPIRED);
            }
            acquired = true;
            return ownership;
        } finally {
            if (!acquired) {
                ownership.close();
            }
        }
    }

    private static <R> R await(CompletableFuture<R> response) throws InterruptedException {
        try {
            return response.get();
        } catch (InterruptedException stopped) {
            response.cancel(true);
            throw stopped;
        } catch (CancellationException ignored) {
            throw new CallException.OutcomeUnknown("UNAVAILABLE", LEASE_EXPIRED);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof CallException refused) {
                throw refused;
            }
            throw new IllegalStateException(failed.getCause());
        }
    }

    /**
     * Backs off before the next attempt, which only helps if a server was unavailable. Any other
     * failure is thrown as definite: the attempt's lease has been given up, so the request cannot
     * take effect later.
     */
    private static void backOffOrThrow(CallException.OutcomeUnknown failure, int attempt)
            throws InterruptedException {
        boolean unavailable = failure.code().equals("UNAVAILABLE");
        long now = System.nanoTime();
        switch (Retry.STANDARD.decide(
                true,
                unavailable ? Failure.UNAVAILABLE : Failure.REFUSED,
                attempt,
                1,
                now,
                now + NO_TIMEOUT.toNanos(),
                ThreadLocalRandom.current().nextDouble())) {
            case Decision.Again again -> TimeUnit.NANOSECONDS.sleep(again.delayNanos());
            case Decision.GiveUp ignored ->
                    throw new CallException.Failed(
                            failure.code(), String.valueOf(failure.getMessage()));
        }
    }

    R response() {
        return Objects.requireNonNull(response);
    }

    CompletableFuture<CallException> lost() {
        return keepAlive.lost();
    }

    /**
     * Revokes the lease, which deletes the key at once. If no server responds, the key disappears
     * when the lease expires.
     */
    @Override
    public void close() {
        keepAlive.close();
        revoke(client, lease);
    }

    private static void revoke(Client client, long lease) {
        for (int attempt = 0; attempt < REVOKE_ATTEMPTS_MAX; attempt++) {
            try {
                client.revokeLease(lease);
                return;
            } catch (CallException.OutcomeUnknown unknownOutcome) {
                // Revoking twice is harmless, so try again.
            } catch (CallException gone) {
                return; // The lease is gone, or expires soon because it is no longer renewed.
            }
        }
    }
}
