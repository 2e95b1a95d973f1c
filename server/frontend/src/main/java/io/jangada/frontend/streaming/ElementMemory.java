package io.jangada.frontend.streaming;

import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.HeapCost;
import io.jangada.frontend.memory.Reservation;

/**
 * The part of a call's response reservation that covers the loaded element. A response that waits
 * for its client gives it up when other calls lack memory. Owned by the call's event loop.
 */
final class ElementMemory {
    /** An element may be loaded once for each of its pieces, which is too costly above this. */
    private static final int ELEMENT_BYTES_MAX = 4 << 20;

    private final CallMemory call;
    private final Reservation response;
    private final long elementBytes;
    private boolean released;

    ElementMemory(CallMemory call, MessageLayout layout) {
        this.call = call;
        this.response = call.response();
        this.elementBytes = HeapCost.ofArray(layout.elementBytesMax());
    }

    static boolean isWorthReleasing(MessageLayout layout) {
        int bytes = layout.elementBytesMax();
        return bytes > StreamedMessage.PIECE_BYTES && bytes <= ELEMENT_BYTES_MAX;
    }

    boolean isReleased() {
        return released;
    }

    /** Returns true if the caller must drop the element. */
    boolean releaseIfContended() {
        if (released || !call.isContended(response)) {
            return false;
        }
        released = true;
        response.forceResize(response.bytes() - elementBytes);
        return true;
    }

    /**
     * Runs {@code onReserved}, on any thread, when a released element may be loaded. It may never
     * run if the call ends. The wait passes new responses, which would otherwise take the room that
     * the begun ones need in order to finish.
     */
    void reserve(Runnable onReserved) {
        released = false;
        long bytes = response.bytes() + elementBytes;
        // A response that has begun cannot be refused, so it outwaits the limit for new ones.
        CallMemory.WaitListener listener =
                granted ->
                        runOrExpedite(
                                granted || response.resizeOrWait(bytes, onReserved), onReserved);
        runOrExpedite(call.resizeOrWait(response, bytes, listener), onReserved);
    }

    private void runOrExpedite(boolean reserved, Runnable onReserved) {
        if (reserved) {
            onReserved.run();
        } else {
            response.expedite();
        }
    }

    void cancelWait() {
        boolean _ = response.cancelWait();
    }
}
