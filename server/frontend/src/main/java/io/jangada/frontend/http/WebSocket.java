package io.jangada.frontend.http;

import io.grpc.Status;
import io.jangada.frontend.http.codec.WebSocketFrameReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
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
 * The server's side of a WebSocket. All bytes after the upgrade request are a body without an end,
 * whose text and binary messages are read alike. Owned by the connection's event loop.
 */
public final class WebSocket implements RequestBody.Listener, WebSocketFrameReader.Listener {
    /** How long the client has to confirm a close. Closing earlier could cost it unread data. */
    private static final long CLOSE_TIMEOUT_MILLIS = 2000;

    /** Takes the place of the HTTP decoder, and lets the bytes pass. */
    private static final class NoDecoder extends ChannelInboundHandlerAdapter
            implements WebSocketFrameDecoder {}

    private final HttpExchange exchange;
    private final ClientConnection connection;
    private final WebSocketFrameReader frames;
    private RequestBody.@Nullable Listener reader;
    private boolean readerWaits;

    /** Reading waits for a pong, so that those of a client that reads none do not pile up. */
    private boolean awaitingPong;

    /** The write of this side's close frame, after which nothing else is written. */
    private @Nullable ChannelFuture closeFrame;

    WebSocket(HttpExchange exchange, int frameBytesMax) {
        this.exchange = exchange;
        this.connection = exchange.connection;
        this.frames = new WebSocketFrameReader(frameBytesMax, this);
    }

    /**
     * Responds to an upgrade request, and replaces the HTTP codec.
     *
     * @throws WebSocketHandshakeException if the request is malformed; nothing has changed then
     */
    void handshake(HttpRequest request, String subprotocol) {
        FullHttpRequest whole =
                new DefaultFullHttpRequest(
                        request.protocolVersion(), request.method(), request.uri());
        whole.headers().set(request.headers());
        ChannelFuture _ =
                new WebSocketServerHandshaker13(request.uri(), subprotocol, false, 0) {
                    @Override
                    protected WebSocketFrameDecoder newWebsocketDecoder() {
                        return new NoDecoder();
                    }
                }.handshake(connection.channel, whole);
    }

    /** Sets the reader of the messages, which resumes the exchange's body after a wait. */
    public void read(RequestBody.Listener messages) {
        reader = messages;
        exchange.body().resume();
    }

    /** The handshake may pass on frames before there is a reader. */
    @Override
    public boolean onData(ByteBuf data) {
        readerWaits = awaitingPong || (reader == null && closeFrame == null);
        if (!readerWaits) {
            frames.read(data);
        }
        return !readerWaits;
    }

    @Override
    public void onPayload(ByteBuf payload) {
        if (reader == null) {
            payload.skipBytes(payload.readableBytes());
        } else {
            readerWaits = !reader.onData(payload);
        }
    }

    @Override
    public void onEnd(boolean last) {
        if (reader != null) {
            reader.onEnd(last);
        }
    }

    @Override
    public void onFailed(Status failure) {
        if (reader != null) {
            reader.onFailed(failure);
        }
    }

    @Override
    public boolean mayBeSilent() {
        return awaitingPong
                || (!frames.isInsideFrame() && (reader == null || reader.mayBeSilent()));
    }

    @Override
    public void onPing(ByteBuf payload) {
        awaitingPong = true;
        Future<?> _ =
                write(new PongWebSocketFrame(Unpooled.copiedBuffer(payload)))
                        .addListener(_ -> {
                            awaitingPong = false;
                            exchange.body().resume();
                        });
    }

    @Override
    public void onClose(WebSocketCloseStatus status) {
        if (!status.equals(WebSocketCloseStatus.NORMAL_CLOSURE)) {
            connection.reportRejection("WebSocket error " + status);
        }
        exchange.body().discard();
        ChannelFuture _ = sendClose(status).addListener(ChannelFutureListener.CLOSE);
    }

    /**
     * Writes and releases a fragment of a text message. The result succeeds when the socket has
     * taken it, and fails if the client has gone.
     */
    public Future<?> writeText(ByteBuf content, boolean first, boolean last) {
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
                            exchange.memory().response().clear();
                            connection.runAfter(CLOSE_TIMEOUT_MILLIS, connection::closeNow);
                        });
        exchange.body().resume();
    }

    private ChannelFuture sendClose(WebSocketCloseStatus status) {
        if (closeFrame == null) {
            closeFrame = write(new CloseWebSocketFrame(status));
            reader = null;
        }
        return closeFrame;
    }

    private ChannelFuture write(WebSocketFrame frame) {
        if (closeFrame != null) {
            frame.release();
            return connection.channel.newFailedFuture(new ClosedChannelException());
        }
        connection.scheduleFlush();
        int bytes = frame.content().readableBytes();
        ChannelFuture written = connection.channel.write(frame);
        exchange.output().track(written, bytes);
        return written;
    }
}
