package io.jangada.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.util.AttributeKey;

import org.jspecify.annotations.Nullable;

/**
 * A client that gives up one call keeps all others of its connection. What it has not taken of the
 * answer cannot be written any more, and Armeria alone closes a connection when a write fails.
 * Owned by the connection's event loop.
 */
final class Cancellations extends ChannelOutboundHandlerAdapter {
    private static final AttributeKey<Boolean> ON = AttributeKey.valueOf(Cancellations.class, "on");

    private final Http2Connection streams;

    /** The last that was given up. Netty knows it until all have heard of that; -1 is none. */
    private int cancelled = -1;

    private Cancellations(Http2Connection streams) {
        this.streams = streams;
    }

    /** From now on, if {@code connection} speaks HTTP/2; any number of times. */
    static void confine(@Nullable Channel connection) {
        if (connection == null || connection.attr(ON).setIfAbsent(true) != null) {
            return;
        }
        ChannelHandlerContext place = connection.pipeline().context(Http2ConnectionHandler.class);
        if (place != null && place.handler() instanceof Http2ConnectionHandler http2) {
            Cancellations cancellations = new Cancellations(http2.connection());
            cancellations.listenTo(http2.decoder());
            connection.pipeline().addAfter(place.name(), null, cancellations);
        }
    }

    private void listenTo(Http2ConnectionDecoder decoder) {
        decoder.frameListener(
                new Http2FrameListenerDecorator(decoder.frameListener()) {
                    @Override
                    public void onRstStreamRead(ChannelHandlerContext context, int id, long code)
                            throws Http2Exception {
                        cancelled = id;
                        super.onRstStreamRead(context, id, code);
                    }
                });
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        boolean parted = streams.goAwayReceived() && streams.numActiveStreams() == 0;
        if (parted || streams.stream(cancelled) == null) {
            ChannelFuture _ = context.close(promise);
        } else {
            promise.cancel(false);
        }
    }
}
