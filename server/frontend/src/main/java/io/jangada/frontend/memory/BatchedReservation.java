package io.jangada.frontend.memory;

/**
 * The sum of many small items, such as a stream's watchers, in one reservation. It reserves ahead,
 * so that most changes do not take the account's lock. Thread-safe.
 */
public final class BatchedReservation {
    private final Reservation reservation;
    private final long stepBytes;

    /** What the items take beyond the included bytes; negative if they take less. */
    private long excessBytes;

    /**
     * @param includedBytes what the owner has reserved elsewhere, and so is never refused
     * @param stepBytes how far to reserve ahead
     */
    public BatchedReservation(Reservation reservation, long includedBytes, long stepBytes) {
        this.reservation = reservation;
        this.excessBytes = -includedBytes;
        this.stepBytes = stepBytes;
    }

    /** Returns false, and adds nothing, if there is no room. */
    public synchronized boolean tryAdd(long bytes) {
        long needed = excessBytes + bytes;
        if (needed > reservation.bytes() && !reservation.tryResize(needed + stepBytes)) {
            return false;
        }
        excessBytes = needed;
        return true;
    }

    /** Adds an item that cannot be refused. Returns whether there was room for it. */
    public synchronized boolean forceAdd(long bytes) {
        if (tryAdd(bytes)) {
            return true;
        }
        excessBytes += bytes;
        reservation.forceResize(excessBytes);
        return false;
    }

    public synchronized void subtract(long bytes) {
        excessBytes -= bytes;
        if (excessBytes <= 0) {
            if (reservation.bytes() > 0) {
                reservation.clear();
            }
        } else if (reservation.bytes() > excessBytes + 2 * stepBytes) {
            reservation.forceResize(excessBytes + stepBytes);
        }
    }
}
