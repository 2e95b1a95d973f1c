package io.jangada.frontend.http;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Acknowledges a client's pings, and those that measure the bandwidth late. gRPC sends such a ping
 * at each response unless one is unanswered, which doubles the system calls of short calls at both
 * ends. The client needs the measurement only to widen its window, so the delay ends as soon as
 * responses use a good part of that. Owned by the connection's event loop.
 */
final class PingAcknowledger {
    /** The payloads by which grpc-go and grpc-java tell these pings from their keep-alives. */
    private static final long GO_BANDWIDTH_PING = 0x02041010090e0707L;

    private static final long JAVA_BANDWIDTH_PING = 1234;

    static final long DELAY_MILLIS = 100;

    /** Half of the first window. A client widens it when two thirds arrive during one ping. */
    static final int UNMEASURED_BYTES_MAX = 32 << 10;

    private final Http2ConnectionEncoder encoder;
    private final WriteSlicer slicer;

    /** Null unless the acknowledgement of {@link #delayedPayload} is delayed. */
    private @Nullable Future<?> timer;

    private long delayedPayload;
    private long sentBytesAtAck;

    PingAcknowledger(Http2ConnectionEncoder encoder, WriteSlicer slicer) {
        this.encoder = encoder;
        this.slicer = slicer;
    }

    /** The flush that follows each read sends what this writes. */
    void onPing(ChannelHandlerContext context, long payload) {
        if (timer != null || (payload != GO_BANDWIDTH_PING && payload != JAVA_BANDWIDTH_PING)) {
            write(context, payload);
            return;
        }
        Runnable expire =
                () -> {
                    endDelay(context);
                    context.channel().flush();
                };
        delayedPayload = payload;
        timer = context.executor().schedule(expire, DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }

    void beforeFlush(ChannelHandlerContext context) {
        if (timer != null && slicer.sentBytes - sentBytesAtAck >= UNMEASURED_BYTES_MAX) {
            timer.cancel(false);
            endDelay(context);
        }
    }

    private void endDelay(ChannelHandlerContext context) {
        timer = null;
        sentBytesAtAck = slicer.sentBytes;
        write(context, delayedPayload);
    }

    private void write(ChannelHandlerContext context, long payload) {
        ChannelFuture _ =
                encoder.writePing(context, /* ack= */ true, payload, context.newPromise());
    }
}
