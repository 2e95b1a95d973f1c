package io.jangada.frontend.http;

import io.jangada.transport.netty.TlsHandlers;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Recognizes TLS, HTTP/2 and HTTP/1.1 by a connection's first bytes, and replaces itself with the
 * handlers of that protocol. As in etcd, a request to upgrade from HTTP/1.1 to HTTP/2 is ignored.
 */
final class ProtocolDetector extends ByteToMessageDecoder {
    /**
     * A client has this long to send the bytes that identify its protocol, as long for its TLS
     * handshake, and as long again for the first bytes after that. Silent clients would otherwise
     * use up the connection limit.
     */
    private static final long TIMEOUT_SECONDS = 10;

    private static final byte TLS_HANDSHAKE_RECORD = 22;

    /** The first four bytes of HTTP/2's connection preface. */
    private static final int HTTP2_PREFACE = 'P' << 24 | 'R' << 16 | 'I' << 8 | ' ';

    /** A client that sends this much is not waiting for the SETTINGS. */
    private static final int DELAYED_BYTES_MAX = 16 << 10;

    private static final long DELAY_POLL_MILLIS = 25;

    private final ClientConnection connection;
    private final boolean plaintext;
    private final @Nullable TlsHandlers tls;
    private @Nullable Future<?> timer;
    private boolean delayed;

    ProtocolDetector(ClientConnection connection, boolean plaintext, @Nullable TlsHandlers tls) {
        this.connection = connection;
        this.plaintext = plaintext;
        this.tls = tls;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        long seconds = connection.tls == null ? TIMEOUT_SECONDS : 2 * TIMEOUT_SECONDS;
        timer = context.executor().schedule(connection::closeNow, seconds, TimeUnit.SECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        cancelTimeout();
    }

    private void cancelTimeout() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        boolean startsTls = in.getByte(in.readerIndex()) == TLS_HANDSHAKE_RECORD;
        if (tls != null && (startsTls || !plaintext)) {
            if (!connection.meter.tryGrow(ConnectionMeter.TLS_BYTES)) {
                return;
            }
            SslHandler handler =
                    tls.newHandler(context.alloc(), null, -1, ImmediateExecutor.INSTANCE);
            handler.setHandshakeTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            connection.tls = handler;
            var _ =
                    handler.handshakeFuture()
                            .addListener(result -> {
                                if (result.isSuccess()) {
                                    connection.chargeCertificates(handler.engine());
                                }
                            });
            replaceWith(context, List.of(handler, new ProtocolDetector(connection, true, null)));
        } else if (in.readableBytes() >= Integer.BYTES) {
            if (in.getInt(in.readerIndex()) == HTTP2_PREFACE) {
                onHttp2Preface(context, in.readableBytes());
            } else if (connection.meter.tryGrow(ConnectionMeter.HTTP1_BYTES)) {
                replaceWith(context, Http1Handler.newHandlers(connection));
            }
        }
    }

    private void onHttp2Preface(ChannelHandlerContext context, int receivedBytes) {
        ConnectionSteering steering = connection.server.settings.steering();
        if (!steering.isActive() || receivedBytes > DELAYED_BYTES_MAX) {
            startHttp2(context);
        } else if (!delayed) {
            delayed = true;
            cancelTimeout();
            if (steering.takeFailure(connection.address, System.nanoTime())) {
                connection.closeNow();
            } else {
                delayHttp2(context, ConnectionSteering.DELAY_MILLIS);
            }
        }
    }

    /** The delay lasts for the rest of a start, and ends early if the server can serve. */
    private void delayHttp2(ChannelHandlerContext context, long delayMillis) {
        if (context.isRemoved() || !context.channel().isActive()) {
            return;
        }
        ConnectionSteering steering = connection.server.settings.steering();
        if (delayMillis > 0 ? steering.isActive() : steering.isStarting()) {
            Runnable again = () -> delayHttp2(context, delayMillis - DELAY_POLL_MILLIS);
            connection.runAfter(DELAY_POLL_MILLIS, again);
        } else {
            startHttp2(context);
        }
    }

    private void startHttp2(ChannelHandlerContext context) {
        if (context.channel().isActive() && connection.meter.tryGrow(ConnectionMeter.HTTP2_BYTES)) {
            replaceWith(context, Http2Handler.newHandlers(connection));
            boolean _ = connection.meter.decodeWaitingInput();
        }
    }

    private void replaceWith(ChannelHandlerContext context, List<ChannelHandler> handlers) {
        for (ChannelHandler handler : handlers.reversed()) {
            context.pipeline().addAfter(context.name(), null, handler);
        }
        handlers.forEach(connection.meter::include);
        context.pipeline().remove(this);
    }

    /** The first request of this connection would arrive just in time to be aborted. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event == ClientConnection.Event.DRAIN) {
            ChannelFuture _ = context.close();
        } else {
            super.userEventTriggered(context, event);
        }
    }
}
