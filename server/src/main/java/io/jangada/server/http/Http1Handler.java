package io.jangada.server.http;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Serves one HTTP/1.1 connection, one request at a time. It stops reading while a pipelined request
 * or a paused body waits. Owned by the connection's event loop.
 */
final class Http1Handler extends ChannelInboundHandlerAdapter {
    private static final int REQUEST_LINE_BYTES_MAX = 4096;
    private static final int CHUNK_BYTES_MAX = 64 << 10;

    private final ClientConnection connection;
    private final Queue<HttpObject> waiting = new ArrayDeque<>();
    private @Nullable Http1Exchange current;
    private boolean advancing;
    private boolean draining;
    private boolean closed;

    private Http1Handler(ClientConnection connection) {
        this.connection = connection;
    }

    /** Returns the handlers of a new connection, in the order of the pipeline. */
    static List<ChannelHandler> newHandlers(ClientConnection connection) {
        HttpDecoderConfig limits =
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
                        .setMaxHeaderSize(ClientConnection.HEADER_BYTES_MAX)
                        .setMaxChunkSize(CHUNK_BYTES_MAX);
        return List.of(
                new HttpResponseEncoder(),
                new HttpRequestDecoder(limits),
                new Http1Handler(connection));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!closed && message instanceof HttpObject part) {
            waiting.add(part);
            advance();
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    /** Handles what has arrived, as far as the current exchange allows. */
    void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        try {
            while (finishExchange() && !waiting.isEmpty()) {
                HttpObject part = waiting.remove();
                try {
                    handle(part);
                } finally {
                    ReferenceCountUtil.release(part);
                }
            }
        } finally {
            advancing = false;
        }
        if (current == null || !current.isUpgraded()) {
            boolean blocked = !waiting.isEmpty() || (current != null && current.body.hasBacklog());
            connection.channel.config().setAutoRead(!blocked);
        }
    }

    /** Retires the current exchange if it is done. Returns whether more input can be handled. */
    private boolean finishExchange() {
        if (current != null && current.body.isComplete()) {
            if (!current.hasEnded()) {
                return false;
            }
            if (draining || !current.keepsConnection()) {
                close();
            }
            current = null;
        }
        return !closed;
    }

    private void handle(HttpObject part) {
        if (part instanceof HttpRequest request) {
            current = new Http1Exchange(connection, request, this);
            current.begin();
        }
        Http1Exchange exchange = current;
        if (exchange == null) {
            return;
        }
        if (part.decoderResult().isFailure()) {
            exchange.rejectMalformed(part.decoderResult().cause());
        } else if (part instanceof HttpContent content) {
            int _ = exchange.body.receive(content.content());
            if (content instanceof LastHttpContent) {
                exchange.body.receiveEnd();
            }
        }
    }

    boolean isDraining() {
        return draining;
    }

    private void close() {
        closed = true;
        ChannelFuture _ = connection.channel.close();
    }

    /** HTTP/1.1 cannot announce a shutdown, so an idle connection is closed after a short delay. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event != ClientConnection.Event.DRAIN) {
            context.fireUserEventTriggered(event);
            return;
        }
        draining = true;
        Runnable closeIfIdle =
                () -> {
                    if (current == null || current.hasEnded()) {
                        close();
                    }
                };
        Future<?> _ =
                context.executor()
                        .schedule(
                                closeIfIdle, ClientConnection.DRAIN_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closed = true;
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
        if (current != null) {
            current.end();
        }
        context.fireChannelInactive();
    }
}
