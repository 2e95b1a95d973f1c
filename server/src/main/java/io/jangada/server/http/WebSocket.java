package io.jangada.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * The server's side of a WebSocket. It reads one fragment for each call of {@link #readNext}, and
 * stops reading the socket while another one waits. Owned by the connection's event loop.
 */
public final class WebSocket {
    /** How long the client has to confirm a close. Closing earlier could cost it unread data. */
    private static final long CLOSE_TIMEOUT_SECONDS = 2;

    /** The reader of the client's messages, whether text or binary. */
    public interface Listener {
        /**
         * @param last whether the fragment ends its message
         */
        void onFragment(byte[] bytes, boolean last);
    }

    private final ClientConnection connection;
    private final Channel channel;
    private final Queue<WebSocketFrame> waiting = new ArrayDeque<>();
    private @Nullable Listener listener;
    private boolean delivering;
    private boolean awaitingPong;

    /** The write of this side's close frame, after which nothing else is written. */
    private @Nullable ChannelFuture closeFrame;

    private WebSocket(ClientConnection connection) {
        this.connection = connection;
        this.channel = connection.channel;
    }

    /**
     * Responds to an upgrade request, and replaces the HTTP codec before {@code http1}.
     *
     * @throws WebSocketHandshakeException if the request is malformed; nothing has changed then
     */
    static WebSocket accept(
            ClientConnection connection,
            ChannelHandler http1,
            HttpRequest request,
            String subprotocol,
            int frameBytesMax) {
        FullHttpRequest whole =
                new DefaultFullHttpRequest(
                        request.protocolVersion(),
                        request.method(),
                        request.uri(),
                        Unpooled.EMPTY_BUFFER,
                        request.headers(),
                        EmptyHttpHeaders.INSTANCE);
        WebSocketDecoderConfig limits =
                WebSocketDecoderConfig.newBuilder().maxFramePayloadLength(frameBytesMax).build();
        WebSocket socket = new WebSocket(connection);
        ChannelPipeline pipeline = connection.channel.pipeline();
        FrameHandler frames = socket.new FrameHandler();
        // First, because the handshake may pass on frames that followed the request.
        pipeline.addBefore(pipeline.context(http1).name(), null, frames);
        try {
            ChannelFuture _ =
                    new WebSocketServerHandshaker13(request.uri(), subprotocol, limits)
                            .handshake(connection.channel, whole);
        } catch (WebSocketHandshakeException malformed) {
            pipeline.remove(frames);
            throw malformed;
        }
        return socket;
    }

    /** Passes the next fragment to {@code reader}, possibly before this method returns. */
    public void readNext(Listener reader) {
        listener = reader;
        deliver();
    }

    private void deliver() {
        if (delivering) {
            return;
        }
        delivering = true;
        try {
            while (!waiting.isEmpty() && !awaitingPong && tryHandle(waiting.element())) {
                waiting.remove().release();
            }
        } finally {
            delivering = false;
        }
        channel.config().setAutoRead(waiting.isEmpty());
    }

    /** Returns false if the frame has to wait for a reader. */
    private boolean tryHandle(WebSocketFrame frame) {
        if (frame instanceof CloseWebSocketFrame) {
            ChannelFuture _ = sendClose().addListener(ChannelFutureListener.CLOSE);
        } else if (closeFrame != null || frame instanceof PongWebSocketFrame) {
            return true;
        } else if (frame instanceof PingWebSocketFrame) {
            sendPong(frame.content());
        } else if (listener != null) {
            Listener reader = listener;
            listener = null;
            reader.onFragment(ByteBufUtil.getBytes(frame.content()), frame.isFinalFragment());
        } else {
            return false;
        }
        return true;
    }

    /**
     * Reading waits for the write, so that the pongs of a client that reads none do not pile up.
     */
    private void sendPong(ByteBuf payload) {
        awaitingPong = true;
        ChannelFuture _ =
                write(new PongWebSocketFrame(Unpooled.copiedBuffer(payload)))
                        .addListener(_ -> {
                            awaitingPong = false;
                            deliver();
                        });
    }

    /**
     * Writes a fragment of a text message. The result succeeds when the socket has taken it, and
     * fails if the client has gone.
     */
    public Future<?> writeText(byte[] utf8, boolean first, boolean last) {
        if (closeFrame != null) {
            return channel.newFailedFuture(new ClosedChannelException());
        }
        ByteBuf content = Unpooled.wrappedBuffer(utf8);
        return write(
                first
                        ? new TextWebSocketFrame(last, 0, content)
                        : new ContinuationWebSocketFrame(last, 0, content));
    }

    /** Closes the socket after all that was written. */
    public void close() {
        Runnable closeSocket = () -> ClientConnection.closeSocket(channel);
        ChannelFuture _ =
                sendClose()
                        .addListener(_ -> {
                            Future<?> _ =
                                    channel.eventLoop()
                                            .schedule(
                                                    closeSocket,
                                                    CLOSE_TIMEOUT_SECONDS,
                                                    TimeUnit.SECONDS);
                        });
        deliver();
    }

    private ChannelFuture sendClose() {
        if (closeFrame == null) {
            closeFrame = write(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE));
        }
        return closeFrame;
    }

    private ChannelFuture write(WebSocketFrame frame) {
        connection.scheduleFlush();
        return channel.write(frame);
    }

    private final class FrameHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof WebSocketFrame frame) {
                waiting.add(frame);
                deliver();
            } else {
                context.fireChannelRead(message);
            }
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            waiting.forEach(WebSocketFrame::release);
            waiting.clear();
        }
    }
}
