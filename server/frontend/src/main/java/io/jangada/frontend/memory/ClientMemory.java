package io.jangada.frontend.memory;

/**
 * What one connection, or one part of the member, holds in the account. It is the unit of fairness.
 * Thread-safe.
 */
public final class ClientMemory {
    private final MemoryAccount account;

    /** Without the calls that stay open. The connection's event loop owns it and the next. */
    int callsInFlight;

    /** Whether an admitted call has ended. */
    boolean established;

    // By the index of the lane. Guarded by the account's lock.
    final long[] usedBytes;
    private long prepaidStreamBytes;

    ClientMemory(MemoryAccount account, int lanes) {
        this.account = account;
        this.usedBytes = new long[lanes];
    }

    public MemoryAccount account() {
        return account;
    }

    public long usedBytes(MemoryKind kind) {
        synchronized (account) {
            return usedBytes[account.lane(kind, false).index]
                    + usedBytes[account.lane(kind, true).index];
        }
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
    long add(Lane lane, long bytes) {
        long prepaid = lane.kind == MemoryKind.STREAMS ? prepaidStreamBytes : 0;
        long before = Math.max(prepaid, usedBytes[lane.index]);
        usedBytes[lane.index] += bytes;
        return Math.max(prepaid, usedBytes[lane.index]) - before;
    }

    /** Returns an empty reservation, which the caller must close. */
    public Reservation newReservation(MemoryKind kind) {
        return new Reservation(this, account.lane(kind, /* large= */ false));
    }
}
