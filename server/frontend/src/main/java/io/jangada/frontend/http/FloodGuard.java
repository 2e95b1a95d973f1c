package io.jangada.frontend.http;

import io.jangada.frontend.http.codec.ConnectionLimits;

import java.util.concurrent.TimeUnit;

/**
 * Tells a flood of HTTP/2 frames from a busy client. No rate of resets or pings can: etcd's clients
 * cancel every finished stream, and ping whenever data arrives. So calls and responses pay for such
 * frames, and only the rest is limited. Owned by the connection's event loop.
 */
final class FloodGuard {
    /** A priority, an empty frame, a window update and a reset. */
    private static final int FRAMES_PER_CALL = 4;

    /** Each frame of a response may cause a ping or, after a cancellation, a reset. */
    private static final int FRAMES_PER_WRITE = 8;

    private long paidFrames;
    private long countedWrites;
    private long idleFrames;
    private long abortedCalls;
    private long windowStartNanos;

    FloodGuard(long nowNanos) {
        windowStartNanos = nowNanos;
    }

    void onCall() {
        paidFrames += FRAMES_PER_CALL;
        abortedCalls--;
    }

    /** Counts a call that was malformed, or cancelled before a response could have been sent. */
    void onCallAborted() {
        abortedCalls += 2;
    }

    void onRequestData() {
        paidFrames++;
    }

    /** Counts a frame that carries no part of a request. */
    void onControlFrame() {
        paidFrames--;
    }

    /**
     * Judges the frames so far, and returns false if they are a flood.
     *
     * @param writes the number of writes on the connection since its start
     */
    boolean admit(long writes, long nowNanos) {
        if (nowNanos - windowStartNanos
                >= TimeUnit.SECONDS.toNanos(ConnectionLimits.FLOOD_WINDOW_SECONDS)) {
            windowStartNanos = nowNanos;
            idleFrames = 0;
            abortedCalls = 0;
        }
        paidFrames += (writes - countedWrites) * FRAMES_PER_WRITE;
        countedWrites = writes;
        if (paidFrames < 0) {
            idleFrames -= paidFrames;
            paidFrames = 0;
        }
        return idleFrames <= ConnectionLimits.IDLE_FRAMES_MAX
                && abortedCalls <= ConnectionLimits.ABORTED_CALLS_MAX;
    }
}
