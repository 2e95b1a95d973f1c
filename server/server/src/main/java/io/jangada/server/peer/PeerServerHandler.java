package io.jangada.server.peer;

import io.grpc.Status;
import io.jangada.frontend.http.codec.Http2Codec;
import io.jangada.transport.internal.codec.Headers;
import io.jangada.transport.internal.codec.StreamMessage;
import io.jangada.transport.internal.socket.GrpcSockets;
import io.jangada.transport.internal.socket.StreamHandler;
import io.jangada.transport.internal.socket.TransportSockets;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Serves the calls of one inbound peer connection, and closes it if it is idle or floods the member
 * with control frames. Owned by the connection's event loop.
 */
final class PeerServerHandler extends PeerHttp2Handler {
    /** In one window. A peer resets a stream only when it gives it up. */
    static final int RESETS_MAX = 1000;

    /** In one window. A peer pings once in ten seconds, and a proxy may ping at each response. */
    static final int PINGS_MAX = 10;

    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(GrpcSockets.PING_SECONDS);

    /** What all connections of a server share. */
    record Service(Map<String, StreamHandler> handlers, int messageBytesMax, EventLoop raftLoop) {}

    private final Service service;
    private final Runnable onVerified;

    /** Closes the connection: first if its handshake takes too long, then if it has no call. */
    private Future<?> timeout;

    private int calls;
    private long windowStartNanos;
    private int resets;
    private int pings;

    PeerServerHandler(
            Channel socket,
            ConnectionExecutor executor,
            Service service,
            Future<?> handshakeTimeout,
            Runnable onVerified) {
        super(
                Http2Codec.forServer(TransportSockets.CALLS_PER_CONNECTION_MAX),
                new Http2Settings().maxConcurrentStreams(TransportSockets.CALLS_PER_CONNECTION_MAX),
                socket,
                executor);
        this.service = service;
        this.timeout = handshakeTimeout;
        this.onVerified = onVerified;
        this.windowStartNanos = nowNanos();
        listen(new RequestListener());
    }

    @Override
    void onEstablished() {
        startIdleTimeout();
    }

    void onCallEnded() {
        if (--calls == 0) {
            startIdleTimeout();
        }
    }

    private void startIdleTimeout() {
        timeout.cancel(false);
        if (socket.isOpen()) {
            timeout = executor.schedule(() -> abort(Http2Error.NO_ERROR, "max_idle"), IDLE_NANOS);
        }
    }

    @Override
    void onClosed(Status reason) {
        timeout.cancel(false);
    }

    /** The transport has accepted a hello on this connection. */
    void markVerified(boolean onRaftLoop) {
        trust();
        onVerified.run();
        if (onRaftLoop) {
            executor.move(socket, service.raftLoop());
        }
    }

    private void openCall(int id, Http2Headers headers) {
        String path = String.valueOf(headers.path());
        StreamHandler handler =
                path.startsWith("/") ? service.handlers().get(path.substring(1)) : null;
        if (!PeerHeaders.isGrpcRequest(headers)) {
            var _ = writeHeaders(id, new DefaultHttp2Headers().status("415"), true);
        } else if (handler == null) {
            Status unknown =
                    Status.UNIMPLEMENTED.withDescription("unknown method %.128s".formatted(path));
            var _ = writeHeaders(id, PeerHeaders.trailers(unknown, new Headers(), false), true);
        } else {
            calls++;
            timeout.cancel(false);
            addStream(id, new PeerServerStream(this, handler, service.messageBytesMax()));
        }
    }

    @Override
    ChannelFuture writeMessage(int id, StreamMessage message) {
        pings = 0;
        return super.writeMessage(id, message);
    }

    private void advanceWindow() {

        if (nowNanos() - windowStartNanos >= WINDOW_NANOS) {
            windowStartNanos = nowNanos();
            resets = 0;
            pings = 0;
        }
    }

    private void countReset() {
        advanceWindow();
        if (++resets > RESETS_MAX) {
            abort(Http2Error.ENHANCE_YOUR_CALM, "too_many_rststreams");
        }
    }

    @Override
    protected void onStreamError(
            ChannelHandlerContext context,
            boolean outbound,
            Throwable cause,
            Http2Exception.StreamException error) {
        super.onStreamError(context, outbound, cause, error);
        if (!outbound) {
            countReset();
        }
    }

    @Override
    protected void onConnectionError(
            ChannelHandlerContext context,
            boolean outbound,
            Throwable cause,
            @Nullable Http2Exception error) {
        if (socket.isOpen()) {
            PeerErrorHandler.logInbound(socket, cause);
        }
        super.onConnectionError(context, outbound, cause, error);
    }

    private final class RequestListener extends FrameListener {
        private int lastStreamId;

        @Override
        void beforeHeaders(int id, Http2Headers headers) {
            if (id > lastStreamId && socket.isOpen()) {
                lastStreamId = id;
                openCall(id, headers);
            }
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext context, int id, long code) {
            super.onRstStreamRead(context, id, code);
            countReset();
        }

        @Override
        public void onPingRead(ChannelHandlerContext context, long data) {
            advanceWindow();
            if (++pings > PINGS_MAX) {
                abort(Http2Error.ENHANCE_YOUR_CALM, "too_many_pings");
            }
        }
    }
}
