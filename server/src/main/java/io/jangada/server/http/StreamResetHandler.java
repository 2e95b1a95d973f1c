package io.jangada.server.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AttributeKey;

import org.jspecify.annotations.Nullable;

/**
 * Keeps an HTTP/2 connection open when either side resets one of its calls. Writing the rest of the
 * cancelled response fails, and Armeria would react by closing the connection with all its other
 * calls. Owned by the connection's event loop.
 */
final class StreamResetHandler extends ChannelOutboundHandlerAdapter {
    private static final AttributeKey<Boolean> INSTALLED =
            AttributeKey.valueOf(StreamResetHandler.class, "on");

    private final Http2Connection streams;

    /**
     * The stream that the client reset last, or -1. Netty keeps a stream until all listeners have
     * been notified, so it is found only while its reset is being handled.
     */
    private int lastResetStreamId = -1;

    /**
     * Lags behind Netty's count while a stream is being closed, because this handler is notified
     * after the flow controller, which fails the stream's writes.
     */
    private int activeStreams;

    private StreamResetHandler(Http2Connection streams) {
        this.streams = streams;
        this.activeStreams = streams.numActiveStreams();
        streams.addListener(
                new Http2ConnectionAdapter() {
                    @Override
                    public void onStreamActive(Http2Stream stream) {
                        activeStreams = streams.numActiveStreams();
                    }

                    @Override
                    public void onStreamClosed(Http2Stream stream) {
                        activeStreams = streams.numActiveStreams();
                    }
                });
    }

    /** Adds the handler to {@code connection} if that uses HTTP/2. Idempotent. */
    static void install(@Nullable Channel connection) {
        if (connection == null || connection.attr(INSTALLED).setIfAbsent(true) != null) {
            return;
        }
        ChannelHandlerContext codecContext =
                connection.pipeline().context(Http2ConnectionHandler.class);
        if (codecContext != null
                && codecContext.handler() instanceof Http2ConnectionHandler http2) {
            StreamResetHandler handler = new StreamResetHandler(http2.connection());
            handler.listenTo(http2.decoder());
            connection.pipeline().addAfter(codecContext.name(), null, handler);
        }
    }

    private void listenTo(Http2ConnectionDecoder decoder) {
        decoder.frameListener(
                new Http2FrameListenerDecorator(decoder.frameListener()) {
                    @Override
                    public void onRstStreamRead(ChannelHandlerContext context, int id, long code)
                            throws Http2Exception {
                        lastResetStreamId = id;
                        super.onRstStreamRead(context, id, code);
                    }
                });
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        boolean drained = streams.goAwayReceived() && streams.numActiveStreams() == 0;
        boolean resetByClient = streams.stream(lastResetStreamId) != null;
        boolean resetHere = activeStreams > streams.numActiveStreams() && !streams.goAwaySent();
        if (drained || !(resetByClient || resetHere)) {
            ChannelFuture _ = context.close(promise);
        } else {
            promise.cancel(false);
        }
    }
}
