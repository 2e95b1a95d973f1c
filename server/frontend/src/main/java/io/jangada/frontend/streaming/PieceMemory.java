package io.jangada.frontend.streaming;

import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.HeapCost;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;

/**
 * What a response holds beyond the one piece that it needs: pieces ahead of the socket, and a large
 * element between two of its pieces. Both only save time, so the response does without them when
 * others lack memory, and never waits. Owned by the call's event loop.
 */
final class PieceMemory {
    static final int PIECES_MAX = 8;

    /** An element may be loaded once for each of its pieces, which is too costly above this. */
    private static final int ELEMENT_BYTES_MAX = 4 << 20;

    private final CallMemory call;
    private final Reservation response;
    private final Reservation ahead;
    private final int windowPieces;

    /** The size of {@link #response} with the element, and without it. */
    private final long fullBytes;

    private final long leastBytes;
    private boolean askedForElement;

    /** The response of {@code call} must have its reservation, which only this resizes now. */
    PieceMemory(CallMemory call, MessageLayout layout) {
        this.call = call;
        this.response = call.response();
        this.ahead = call.newReservation(MemoryKind.RESPONSES);
        this.windowPieces =
                Math.clamp(
                        Math.ceilDiv(layout.bytes(), StreamedMessage.PIECE_BYTES), 1, PIECES_MAX);
        this.fullBytes = response.bytes();
        int element = layout.elementBytesMax();
        boolean droppable = element > StreamedMessage.PIECE_BYTES && element <= ELEMENT_BYTES_MAX;
        this.leastBytes =
                droppable ? Math.max(0, fullBytes - HeapCost.ofArray(element)) : fullBytes;
    }

    boolean canDropElement() {
        return leastBytes < fullBytes;
    }

    boolean coversElement() {
        return !canDropElement() || response.bytes() >= fullBytes;
    }

    /** Returns true if the caller must drop the element. */
    boolean releaseElementIfContended() {
        if (!canDropElement() || !call.isContended(response)) {
            return false;
        }
        askedForElement = false;
        response.forceResize(leastBytes);
        return true;
    }

    /** Queues for the memory of the element. The response goes on without it meanwhile. */
    void askForElement(boolean clientLags) {
        if (!askedForElement && !coversElement() && !(clientLags && call.isContended(response))) {
            askedForElement = true;
            boolean _ = call.resizeOrWait(response, fullBytes, _ -> {});
        }
    }

    /**
     * Returns how many pieces may be encoded beside the unsent ones, and reserves them. The window
     * opens when half of it is free, so that a change of thread serves several pieces.
     */
    int reservePieces(int unsentPieces) {
        if (unsentPieces <= windowPieces / 2
                && coversElement()
                && !response.isContended()
                && ahead.tryResizeSpare(bytesOf(windowPieces))) {
            return windowPieces - unsentPieces;
        }
        shrinkTo(unsentPieces);
        return unsentPieces == 0 ? 1 : 0;
    }

    void shrinkTo(int unsentPieces) {
        ahead.forceResize(bytesOf(unsentPieces));
    }

    void finish() {
        shrinkTo(0);
        boolean _ = response.cancelWait();
    }

    private static long bytesOf(int pieces) {
        return Math.max(0, pieces - 1) * StreamedMessage.PIECE_COST_BYTES;
    }
}
