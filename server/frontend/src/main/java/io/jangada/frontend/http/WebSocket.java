package io.jangada.frontend.http;

import io.jangada.frontend.http.codec.WebSocketFrameReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.nio.channels.ClosedChannelException;

/**
 * The server's side of a WebSocket. Text and binary messages are read alike, with the backpressure
 * of a request's body. Owned by the connection's event loop.
 */
public final class WebSocket implements RequestSource {
    /** How long the client has to confirm a close. Closing earlier could cost it unread data. */
    private static final long CLOSE_TIMEOUT_MILLIS = 2000;

    private final ClientConnection connection;
    private final Channel channel;
    private final ResponseOutput output;
    private final WebSocketFrameReader frames;

    /** All bytes after the upgrade request. */
    private final RequestBody input;

    private RequestBody.@Nullable Listener reader;
    private boolean readerIdle;
    private boolean awaitingPong;

    /** The write of this side's close frame, after which nothing else is written. */
    private @Nullable ChannelFuture closeFrame;

    private WebSocket(HttpExchange exchange, int frameBytesMax) {
        this.connection = exchange.connection;
        this.channel = connection.channel;
        this.output = exchange.output();
        this.frames = new WebSocketFrameReader(frameBytesMax, new FrameListener());
        this.input = new RequestBody(exchange);
        input.read(new InputListener());
        input.pause(); // The handshake may pass on frames before there is a reader.
    }

    /**
     * Responds to an upgrade request, and replaces the HTTP codec.
     *
     * @throws WebSocketHandshakeException if the request is malformed; nothing has changed then
     */
    static WebSocket accept(
            HttpExchange exchange, HttpRequest request, String subprotocol, int frameBytesMax) {
        FullHttpRequest whole =
                new DefaultFullHttpRequest(
                        request.protocolVersion(),
                        request.method(),
                        request.uri(),
                        Unpooled.EMPTY_BUFFER,
                        request.headers(),
                        EmptyHttpHeaders.INSTANCE);
        WebSocket socket = new WebSocket(exchange, frameBytesMax);
        WebSocketServerHandshaker13 handshaker =
                new WebSocketServerHandshaker13(request.uri(), subprotocol, false, frameBytesMax) {
                    @Override
                    protected WebSocketFrameDecoder newWebsocketDecoder() {
                        return socket.new InputHandler();
                    }
                };
        ChannelFuture _ = handshaker.handshake(socket.channel, whole);
        return socket;
    }

    @Override
    public void read(RequestBody.Listener messages) {
        reader = messages;
        resume();
    }

    @Override
    public void pause() {
        input.pause();
    }

    @Override
    public void resume() {
        if (!awaitingPong) {
            input.resume();
        }
        channel.config().setAutoRead(!input.hasBacklog());
    }

    @Override
    public void setIdle(boolean mayBeSilent) {
        readerIdle = mayBeSilent;
        input.setIdle(readerIdle && !frames.isInsideFrame());
    }

    /**
     * Reading waits for the write, so that the pongs of a client that reads none do not pile up.
     */
    private void sendPong(ByteBuf payload) {
        awaitingPong = true;
        pause();
        ChannelFuture _ =
                write(new PongWebSocketFrame(Unpooled.copiedBuffer(payload)))
                        .addListener(_ -> {
                            awaitingPong = false;
                            resume();
                        });
    }

    /**
     * Writes and releases a fragment of a text message. The result succeeds when the socket has
     * taken it, and fails if the client has gone.
     */
    public Future<?> writeText(ByteBuf content, boolean first, boolean last) {
        if (closeFrame != null) {
            content.release();
            return channel.newFailedFuture(new ClosedChannelException());
        }

        return write(
                first
                        ? new TextWebSocketFrame(last, 0, content)
                        : new ContinuationWebSocketFrame(last, 0, content));
    }

    /** Closes the socket after all that was written. */
    public void close() {
        ChannelFuture _ =
                sendClose(WebSocketCloseStatus.NORMAL_CLOSURE)
                        .addListener(_ -> {
                            output.releaseResponse();
                            connection.runAfter(CLOSE_TIMEOUT_MILLIS, connection::closeNow);
                        });
        resume();
    }

    private ChannelFuture sendClose(WebSocketCloseStatus status) {
        if (closeFrame == null) {
            closeFrame = write(new CloseWebSocketFrame(status));
            reader = null;
        }
        return closeFrame;
    }

    private ChannelFuture write(WebSocketFrame frame) {
        connection.scheduleFlush();
        int bytes = frame.content().readableBytes();
        ChannelFuture written = channel.write(frame);
        output.track(written, bytes);
        return written;
    }

    private final class InputHandler extends SimpleChannelInboundHandler<ByteBuf>
            implements WebSocketFrameDecoder {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf data) {
            int _ = input.receive(data);
            channel.config().setAutoRead(!input.hasBacklog());
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            input.discard();
        }
    }

    private final class InputListener implements RequestBody.Listener {
        @Override
        public void onData(ByteBuf data) {
            frames.read(data);
            setIdle(readerIdle);
        }

        /** The input lasts as long as the connection. */
        @Override
        public void onEnd() {}

        @Override
        public void onFailed(RequestBody.Failure failure) {
            if (reader != null) {
                reader.onFailed(failure);
            }
        }
    }

    private final class FrameListener implements WebSocketFrameReader.Listener {
        @Override
        public void onData(ByteBuf payload) {
            if (reader == null) {
                payload.skipBytes(payload.readableBytes());
            } else {
                reader.onData(payload);
            }
        }

        @Override
        public void onMessageEnd() {
            if (reader != null) {
                reader.onMessageEnd();
            }
        }

        @Override
        public void onPing(ByteBuf payload) {
            if (closeFrame == null) {
                sendPong(payload);
            }
        }

        @Override
        public void onClose(WebSocketCloseStatus status) {
            if (!status.equals(WebSocketCloseStatus.NORMAL_CLOSURE)) {
                connection.reportRejection("WebSocket error " + status);
            }
            input.discard();
            ChannelFuture _ = sendClose(status).addListener(ChannelFutureListener.CLOSE);
        }
    }
}
