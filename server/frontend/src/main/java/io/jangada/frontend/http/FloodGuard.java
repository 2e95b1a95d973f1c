package io.jangada.frontend.http;

import io.jangada.frontend.http.codec.ConnectionLimits;
import io.jangada.frontend.http.codec.Http2FrameScanner;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2FrameTypes;

import java.util.concurrent.TimeUnit;

/**
 * Tells a flood of HTTP/2 frames from a busy client. No rate of resets or pings can: etcd's clients
 * cancel every finished stream, and ping whenever data arrives. So calls and responses pay for such
 * frames, and only the rest is limited. Owned by the connection's event loop.
 */
final class FloodGuard implements Http2FrameScanner.Listener {
    /** A priority, an empty frame, a window update and a reset. */
    private static final int FRAMES_PER_CALL = 4;

    /** Each frame of a response may cause a ping or, after a cancellation, a reset. */
    private static final int FRAMES_PER_WRITE = 8;

    private final ClientConnection client;
    private final Http2Connection.Endpoint<?> remote;
    private final ReadGate readGate;
    private long paidFrames;
    private long countedWrites;
    private long idleFrames;
    private long abortedCalls;
    private long windowStartNanos;

    FloodGuard(ClientConnection client, Http2Connection.Endpoint<?> remote, ReadGate readGate) {
        this.client = client;
        this.remote = remote;
        this.readGate = readGate;
        this.windowStartNanos = client.channel.eventLoop().ticker().nanoTime();
    }

    /** Netty has not seen the frames of this read yet. */
    @Override
    public void onFrameHeader(byte type, int streamId, int payloadBytes) {
        boolean isNew = streamId > remote.lastStreamCreated();
        if (type == Http2FrameTypes.HEADERS && isNew) {
            paidFrames += FRAMES_PER_CALL;
            abortedCalls--;
        } else if (type == Http2FrameTypes.DATA && payloadBytes > 0) {
            paidFrames++;
        } else if (type == Http2FrameTypes.RST_STREAM && isNew && !readGate.followsPause()) {
            onCallAborted();
        } else if (type != Http2FrameTypes.WINDOW_UPDATE || !client.entry.hasCalls()) {
            paidFrames--; // It carries no part of a request.
        }
    }

    /** Counts a call that was malformed, or cancelled before a response could have been sent. */
    void onCallAborted() {
        abortedCalls += 2;
    }

    /** Judges the frames so far, and returns false if they are a flood. */
    boolean admit(long nowNanos) {
        if (nowNanos - windowStartNanos
                >= TimeUnit.SECONDS.toNanos(ConnectionLimits.FLOOD_WINDOW_SECONDS)) {
            windowStartNanos = nowNanos;
            idleFrames = 0;
            abortedCalls = 0;
        }
        paidFrames += (client.writes() - countedWrites) * FRAMES_PER_WRITE;
        countedWrites = client.writes();
        if (paidFrames < 0) {
            idleFrames -= paidFrames;
            paidFrames = 0;
        }
        return idleFrames <= ConnectionLimits.IDLE_FRAMES_MAX
                && abortedCalls <= ConnectionLimits.ABORTED_CALLS_MAX;
    }
}
