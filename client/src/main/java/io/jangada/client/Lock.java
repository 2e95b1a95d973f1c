package io.jangada.client;

import com.google.protobuf.ByteString;

import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.LockResponse;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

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
    private final LeasedOwnership ownership;
    private final long revision;

    private Lock(LeasedOwnership ownership, long revision) {
        this.ownership = ownership;
        this.revision = revision;
    }

    /** Waits until the lock is acquired. */
    static Lock acquire(Client client, String name, long ttlSeconds) throws InterruptedException {
        AtomicLong revision = new AtomicLong();
        LeasedOwnership ownership =
                LeasedOwnership.acquire(
                        client,
                        ttlSeconds,
                        (caller, lease) -> {
                            LockRequest request =
                                    LockRequest.newBuilder()
                                            .setName(caller.namespace().prefixedName(name))
                                            .setLease(lease)
                                            .build();
                            return caller.call(
                                    UnaryRpc.waiting(LockGrpc.getLockMethod()),
                                    request,
                                    (LockResponse response) -> {
                                        revision.set(response.getHeader().getRevision());
                                        return caller.namespace().stripPrefix(response.getKey());
                                    });
                        });
        return new Lock(ownership, revision.get());
    }

    /** Returns the owner key, which exists as long as the lock is held. */
    public ByteString key() {
        return ownership.key();
    }

    /** Returns the store revision at which the lock was acquired. */
    public long revision() {
        return revision;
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
