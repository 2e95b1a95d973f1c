package io.jangada.server.etcd.lease;

import io.jangada.frontend.memory.BatchedReservation;
import io.jangada.frontend.memory.ClientMemory;
import io.jangada.frontend.memory.MemoryKind;

/**
 * The memory of one stream's pending renewals, which may outlive the call. They use the reserve
 * when there is no other room, and two always fit. Owned by the call's event loop.
 */
final class RenewalMemory {
    /** A renewal with its query and their tasks, or later its unsent response. */
    private static final int RENEWAL_BYTES = 384;

    /** What the stream reserves when it opens: its own objects, and one renewal. */
    static final int STREAM_BYTES = 256 + RENEWAL_BYTES;

    /** That renewal, and the next, which is counted when it is asked for. */
    private static final int INCLUDED_BYTES = 2 * RENEWAL_BYTES;

    private static final int STEP_BYTES = 8 * RENEWAL_BYTES;

    private final BatchedReservation ordinary;
    private final BatchedReservation reserve;
    private int count;
    private int countInReserve;

    RenewalMemory(ClientMemory client) {
        ordinary =
                new BatchedReservation(
                        client.newReservation(MemoryKind.STREAMS), INCLUDED_BYTES, STEP_BYTES);
        reserve = new BatchedReservation(client.newReservation(MemoryKind.RESERVE), 0, 0);
    }

    /** Reserves one more renewal, if there is room. */
    boolean tryAdd() {
        if (!ordinary.tryAdd(RENEWAL_BYTES)) {
            if (!reserve.tryAdd(RENEWAL_BYTES)) {
                return false;
            }
            countInReserve++;
        }
        count++;
        return true;
    }

    /** Releases all but {@code renewals}, those in the reserve first. */
    void shrinkTo(int renewals) {
        int released = count - renewals;
        int fromReserve = Math.min(released, countInReserve);
        reserve.subtract((long) RENEWAL_BYTES * fromReserve);
        ordinary.subtract((long) RENEWAL_BYTES * (released - fromReserve));
        countInReserve -= fromReserve;
        count = renewals;
    }
}
