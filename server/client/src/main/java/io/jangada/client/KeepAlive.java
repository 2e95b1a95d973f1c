package io.jangada.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps a lease alive by renewing it each time a third of its TTL has passed. Closing stops the
 * renewals but does not revoke the lease. No thread is held between renewals. This class is
 * thread-safe.
 */
public final class KeepAlive implements AutoCloseable {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Client client;
    private final long id;
    private final Consumer<Lease> listener;
    private final CompletableFuture<CallException> lost = new CompletableFuture<>();

    /**
     * The earliest {@link System#nanoTime} at which the lease can expire. Renewals never overlap,
     * so each hands this field to the next.
     */
    private long expiryNanos;

    private KeepAlive(Client client, Lease lease, long sentNanos, Consumer<Lease> listener) {
        this.client = client;
        this.id = lease.id();
        this.listener = listener;
        onRenewed(lease, sentNanos);
    }

    /** Renews the lease once to learn its TTL, then continues in the background. */
    static KeepAlive start(Client client, long id, Consumer<Lease> listener) {
        long sentNanos = System.nanoTime();
        return new KeepAlive(client, client.renewLease(id), sentNanos, listener);
    }

    /**
     * Returns a future that completes with the cause when the lease is gone, or when no renewal has
     * succeeded for a whole TTL. From then on, other clients may own what the lease protected.
     * After {@link #close}, the future completes exceptionally.
     */
    public CompletableFuture<CallException> lost() {
        return lost.copy();
    }

    private void onRenewed(Lease lease, long sentNanos) {
        if (lost.isDone()) {
            return;
        }
        long ttlNanos = TimeUnit.SECONDS.toNanos(lease.ttl());
        expiryNanos = sentNanos + ttlNanos;
        RetryingCall.runAfter(sentNanos + ttlNanos / 3 - System.nanoTime(), this::renew);
        try {
            listener.accept(lease);
        } catch (RuntimeException | Error fault) {
            // Do not rethrow: the caller of start would get no handle with which to stop the
            // renewals.
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, fault);
        }
    }

    private void renew() {
        if (lost.isDone()) {
            return;
        }
        long sentNanos = System.nanoTime();
        Duration remaining = Duration.ofNanos(Math.max(1, expiryNanos - sentNanos));
        var _ =
                client.withTimeout(remaining)
                        .async()
                        .renewLease(id)
                        .whenComplete((lease, failure) -> {
                            if (lease != null) {
                                onRenewed(lease, sentNanos);
                            } else if (failure instanceof CallException refused) {
                                onRenewalFailed(refused);
                            }
                        });
    }

    private void onRenewalFailed(CallException refused) {
        long remaining = expiryNanos - System.nanoTime();
        if (refused.code().equals("NOT_FOUND")) {
            lost.complete(refused);
        } else if (remaining <= RETRY_NANOS) {
            RetryingCall.runAfter(remaining, () -> lost.complete(refused));
        } else {
            RetryingCall.runAfter(RETRY_NANOS, this::renew);
        }
    }

    /** Stops renewing the lease. */
    @Override
    public void close() {
        lost.cancel(false);
    }
}
