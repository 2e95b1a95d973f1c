package io.jangada.client;

import com.google.protobuf.ByteString;

import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.LockResponse;

import java.util.concurrent.CompletableFuture;

/**
 * A distributed mutual-exclusion lock, acquired through {@link Client#lock}. The client renews the
 * lock's lease in the background; if renewals stop for the lease's TTL, the next waiter gets the
 * lock.
 *
 * <pre>{@code
 * try (Lock lock = client.lock("reports", 10)) {
 *     write(report);
 * }
 * }</pre>
 *
 * <p>A process that is paused for longer than the TTL may continue without noticing that it has
 * lost the lock. To fence its writes, make them in a transaction that compares the create revision
 * of the lock's {@link #key}.
 */
public final class Lock implements AutoCloseable {
    private final LeasedOwnership<LockResponse> ownership;
    private final ByteString key;

    /** Waits until the lock is acquired. */
    Lock(Client client, String name, long ttlSeconds) throws InterruptedException {
        LockRequest.Builder request =
                LockRequest.newBuilder().setName(client.kvMapper.prefixedName(name));
        ownership =
                LeasedOwnership.acquire(
                        client,
                        ttlSeconds,
                        LockGrpc.getLockMethod(),
                        lease -> request.setLease(lease).build());
        key = client.kvMapper.stripPrefix(ownership.response().getKey());
    }

    /** Returns the owner key, which exists as long as the lock is held. */
    public ByteString key() {
        return key;
    }

    /** Returns the store revision at which the lock was acquired. */
    public long revision() {
        return ownership.response().getHeader().getRevision();
    }

    /**
     * Returns a future that completes with the cause when the lock is lost; see {@link
     * KeepAlive#lost}.
     */
    public CompletableFuture<CallException> lost() {
        return ownership.lost();
    }

    /** Releases the lock. */
    @Override
    public void close() {
        ownership.close();
    }
}
