package io.jangada.server.etcd.watch;

import io.jangada.frontend.memory.Reservation;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * The memory of one encoded response, which counts once however many queues hold it. The last
 * holder releases it. Thread-safe.
 */
final class SharedCharge {
    private final Reservation reservation;
    private final AtomicInteger holders = new AtomicInteger(1);

    /** The caller is the first holder. */
    SharedCharge(Reservation reservation) {
        this.reservation = reservation;
    }

    /** Adds a holder. Returns false if the memory was already released. */
    boolean tryHold() {
        return holders.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void drop() {
        if (holders.decrementAndGet() == 0) {
            reservation.close();
        }
    }

    boolean isContended() {
        return reservation.isContended();
    }
}
