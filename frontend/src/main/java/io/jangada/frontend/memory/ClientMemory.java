package io.jangada.frontend.memory;

/**
 * What one connection, or one part of the member, holds in the account. It is the unit of fairness.
 * Thread-safe.
 */
public final class ClientMemory {
    private final MemoryAccount account;
    final FairShare share = new FairShare();

    // By the index of the lane. Guarded by the account's lock.
    final long[] usedBytes;
    final long[] finishTags;
    final int[] waiterCounts;

    ClientMemory(MemoryAccount account, int lanes) {
        this.account = account;
        this.usedBytes = new long[lanes];
        this.finishTags = new long[lanes];
        this.waiterCounts = new int[lanes];
    }

    public MemoryAccount account() {
        return account;
    }

    public long usedBytes(MemoryKind kind) {
        synchronized (account) {
            return usedBytes[ReservationLane.indexOf(kind, true)]
                    + usedBytes[ReservationLane.indexOf(kind, false)];
        }
    }

    /** Returns an empty reservation, which the caller must close. */
    public Reservation newReservation(MemoryKind kind) {
        return new Reservation(this, account.laneFor(kind, 0));
    }
}
