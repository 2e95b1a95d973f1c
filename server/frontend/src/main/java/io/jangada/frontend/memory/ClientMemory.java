package io.jangada.frontend.memory;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * What one connection, or one part of the member, holds in the account. It is the unit of fairness.
 * Thread-safe.
 */
public final class ClientMemory {
    /** A connection with more calls in flight is not quiet. */
    static final int QUIET_CALLS_MAX = 4;

    private final MemoryAccount account;

    /** Without the calls that stay open. */
    final AtomicInteger callsInFlight = new AtomicInteger();

    /** Whether an admitted call has ended. A stale value only lowers the connection's share. */
    boolean established;

    // By the index of the quota. Guarded by the account's lock.
    final long[] usedBytes;
    private long prepaidStreamBytes;

    ClientMemory(MemoryAccount account, int quotas) {
        this.account = account;
        this.usedBytes = new long[quotas];
    }

    public MemoryAccount account() {
        return account;
    }

    public long usedBytes(MemoryKind kind) {
        synchronized (account) {
            return usedBytes[account.quota(kind, false).index]
                    + usedBytes[account.quota(kind, true).index];
        }
    }

    /**
     * Returns the level up to which a call may fill a reserve for quiet connections, which each
     * limit that refuses calls has. The more calls are in flight, the lower it is. A new connection
     * counts one call more, because a client can spread a flood over new connections.
     */
    long shareOf(long reserve) {
        int calls = Math.max(1, callsInFlight.get());
        return calls > QUIET_CALLS_MAX ? 0 : reserve / (established ? calls : calls + 1);
    }

    /**
     * Lets the client's open calls use heap that its connection is charged for but does not take.
     * Call it before the first call.
     */
    public void prepayStreams(long bytes) {
        synchronized (account) {
            prepaidStreamBytes = bytes;
        }
    }

    /** Counts a change of the client's use, and returns the part that is not prepaid. */
    long add(Quota quota, long bytes) {
        long prepaid = quota.kind == MemoryKind.STREAMS ? prepaidStreamBytes : 0;
        long before = Math.max(prepaid, usedBytes[quota.index]);
        usedBytes[quota.index] += bytes;
        return Math.max(prepaid, usedBytes[quota.index]) - before;
    }

    /** Returns an empty reservation, which the caller must close. */
    public Reservation newReservation(MemoryKind kind) {
        return new Reservation(this, account.quota(kind, /* large= */ false));
    }
}
