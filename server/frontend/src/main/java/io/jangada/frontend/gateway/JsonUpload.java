package io.jangada.frontend.gateway;

import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;

import org.jspecify.annotations.Nullable;

/**
 * The memory of a JSON request that is arriving. If its length is unknown, it is first taken to be
 * small, and then to be as large as it may be. Owned by the call's event loop.
 */
final class JsonUpload {
    private final CallMemory memory;
    private final int bytesMax;
    private final boolean lengthKnown;
    private int reservedBytes = (int) CallMemory.INCLUDED_BYTES;

    /** Holds the start of a large request that waits, which would otherwise hold up small ones. */
    private @Nullable Reservation queued;

    JsonUpload(CallMemory memory, int bytesMax, boolean lengthKnown) {
        this.memory = memory;
        this.bytesMax = bytesMax;
        this.lengthKnown = lengthKnown;
    }

    /** Returns how much of the request may be kept, once a wait has ended. */
    int reservedBytes() {
        return reservedBytes;
    }

    /** Makes room for more of the request, as {@link CallMemory#reserveUpload} does. */
    boolean grow(CallMemory.WaitListener listener) {
        int small = (int) MemoryAccount.SMALL_BYTES_MAX;
        if (reservedBytes == small) {
            if (queued == null) {
                queued = memory.newReservation(MemoryKind.BACKLOG);
            }
            if (queued.tryResize(small)) {
                memory.releaseUpload();
            }
        }
        reservedBytes = lengthKnown || reservedBytes >= small ? bytesMax : small;
        return memory.reserveUpload(reservedBytes, listener);
    }

    /** Call this when the request is parsed or dropped. */
    void release() {
        reservedBytes = (int) CallMemory.INCLUDED_BYTES;
        memory.releaseUpload();
        if (queued != null) {
            queued.clear();
        }
    }
}
