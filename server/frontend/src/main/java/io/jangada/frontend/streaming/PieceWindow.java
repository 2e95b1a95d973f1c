package io.jangada.frontend.streaming;

import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;

/**
 * The memory of the pieces that a response encodes ahead of the socket. They only save time, so
 * they get no memory that other responses may soon need. The response's own reservation covers one
 * piece. Owned by the call's event loop.
 */
final class PieceWindow {
    static final int PIECES_MAX = 8;

    /** The window opens while all responses take at most this fraction of their memory. */
    private static final int ROOM_DIVISOR = 4;

    private final CallMemory call;
    private final Reservation ahead;
    private final int pieces;

    PieceWindow(CallMemory call, MessageLayout layout) {
        this.call = call;
        this.ahead = call.newReservation(MemoryKind.RESPONSES);
        this.pieces =
                Math.clamp(
                        Math.ceilDiv(layout.bytes(), StreamedMessage.PIECE_BYTES), 1, PIECES_MAX);
    }

    /** Returns the number of pieces that may be unsent while the window is open. */
    int pieces() {
        return pieces;
    }

    /**
     * Reserves the whole window. That waits until half of it is free, so that a change of thread
     * serves several pieces.
     */
    boolean tryOpen(int unsentPieces) {
        return unsentPieces <= pieces / 2 && isPlentiful() && ahead.tryResize(bytesOf(pieces));
    }

    void shrinkTo(int unsentPieces) {
        ahead.forceResize(bytesOf(unsentPieces));
    }

    private boolean isPlentiful() {
        MemoryAccount account = call.client().account();
        long used = account.usedBytes(MemoryKind.RESPONSES);
        long room = used + account.freeBytes(MemoryKind.RESPONSES);
        return used - ahead.bytes() + bytesOf(pieces) <= room / ROOM_DIVISOR
                && !call.response().isContended();
    }

    private static long bytesOf(int pieces) {
        return Math.max(0, pieces - 1) * StreamedMessage.PIECE_COST_BYTES;
    }
}
