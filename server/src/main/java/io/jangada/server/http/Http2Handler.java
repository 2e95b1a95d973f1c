package io.jangada.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;

import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Serves one HTTP/2 connection: turns each stream into an {@link HttpExchange}. Framing, header
 * compression and flow control are Netty's. Owned by the connection's event loop.
 */
final class Http2Handler extends Http2ConnectionHandler {
    /** What a request may send before its memory is reserved. grpc-go starts with the same. */
    static final int STREAM_WINDOW_BYTES = Http2CodecUtil.DEFAULT_WINDOW_SIZE;

    /** Refilled as the bytes arrive, so that waiting streams never stop the others. */
    private static final int CONNECTION_WINDOW_BYTES = 4 << 20;

    /**
     * The limit on stream resets per window. A client cancels every call that times out, and
     * closing its connection would leave the outcome of its other calls unknown. A higher rate is a
     * rapid reset attack (CVE-2023-44487).
     */
    private static final int RESETS_MAX = 10_000;

    private static final int RESETS_WINDOW_SECONDS = 10;

    /** How long a dismissed client has to notice. It is generous, because no shutdown waits. */
    private static final long DISMISS_MILLIS = 2000;

    final ReadGate readGate = new ReadGate();

    private final ClientConnection client;
    private final Http2Connection.PropertyKey exchangeKey;
    private final ConnectionSteering steering;

    private Http2Handler(
            Http2ConnectionDecoder decoder,
            Http2ConnectionEncoder encoder,
            Http2Settings settings,
            ClientConnection client,
            ConnectionSteering steering) {
        super(decoder, encoder, settings);
        this.steering = steering;
        this.client = client;
        this.exchangeKey = connection().newKey();
        StreamListener listener = new StreamListener();
        decoder.frameListener(listener);
        connection().addListener(listener);
    }

    /** Returns the handlers of a new connection, in the order of the pipeline. */
    static List<ChannelHandler> newHandlers(ClientConnection client, HttpServer.Settings settings) {
        Http2Handler http2 = new Builder(client, settings.steering()).build(settings.streamsMax());
        long idleMillis = settings.keepaliveInterval().toMillis();
        return idleMillis == 0
                ? List.of(http2.readGate, http2)
                : List.of(
                        new IdleStateHandler(idleMillis, 0, 0, TimeUnit.MILLISECONDS),
                        http2.readGate,
                        http2);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        super.handlerAdded(context);
        decoder()
                .flowController()
                .incrementWindowSize(
                        connection().connectionStream(),
                        CONNECTION_WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event == ClientConnection.Event.DRAIN) {
            drain(context, ClientConnection.DRAIN_MILLIS);
        } else if (event instanceof IdleStateEvent idle && idle.isFirst()) {
            ChannelFuture _ = encoder().writePing(context, false, 0, context.newPromise());
            client.scheduleFlush();
        } else if (event instanceof IdleStateEvent) {
            ClientConnection.closeSocket(context.channel());
        } else {
            super.userEventTriggered(context, event);
        }
    }

    /**
     * Shuts down in two steps, as in RFC 9113, section 6.8. The first GOAWAY still admits every
     * request that the client sent before it received that frame.
     */
    private void drain(ChannelHandlerContext context, long millis) {
        if (!connection().goAwaySent()) {
            sendGoAway(context, Integer.MAX_VALUE);
        }
        Runnable close =
                () -> {
                    if (context.channel().isActive()) {
                        sendGoAway(context, connection().remote().lastStreamCreated());
                        ChannelFuture _ = context.channel().close(); // waits for the streams
                    }
                };
        Future<?> _ = context.executor().schedule(close, millis, TimeUnit.MILLISECONDS);
    }

    /** See {@link HttpExchange#dismissClient}. */
    void dismiss(ChannelHandlerContext context, boolean failReconnect) {
        if (!connection().goAwaySent()) {
            if (failReconnect) {
                steering.failNextConnection(client.address, System.nanoTime());
            }
            gracefulShutdownTimeoutMillis(-1); // A backup or a watch on this connection goes on.
            drain(context, DISMISS_MILLIS);
        }
    }

    private void sendGoAway(ChannelHandlerContext context, int lastStreamId) {
        ChannelFuture _ =
                goAway(
                        context,
                        lastStreamId,
                        Http2Error.NO_ERROR.code(),
                        Unpooled.EMPTY_BUFFER,
                        context.newPromise());
        client.scheduleFlush();
    }

    /** Frames that were in flight when their stream closed are normal, and need no reset. */
    @Override
    protected void onStreamError(
            ChannelHandlerContext context,
            boolean outbound,
            Throwable cause,
            Http2Exception.StreamException error) {
        Http2Stream stream = connection().stream(error.streamId());
        boolean closed = stream == null || stream.state() == Http2Stream.State.CLOSED;
        if (!closed || error.error() != Http2Error.STREAM_CLOSED) {
            super.onStreamError(context, outbound, cause, error);
        }
    }

    private final class StreamListener extends Http2EventAdapter {
        /** Netty reports all headers through this overload. */
        @Override
        public void onHeadersRead(
                ChannelHandlerContext context,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean endOfStream) {
            Http2Stream stream = connection().stream(id);
            Http2Exchange exchange = stream.getProperty(exchangeKey);
            if (exchange == null) {
                exchange = new Http2Exchange(client, headers, Http2Handler.this, context, stream);
                stream.setProperty(exchangeKey, exchange);
                exchange.start();
            }
            if (endOfStream) {
                exchange.body.receiveEnd();
            }
            ReadGate.stopIfClientLags(context.channel());
        }

        @Override
        public int onDataRead(
                ChannelHandlerContext context,
                int id,
                ByteBuf data,
                int padding,
                boolean endOfStream) {
            int consumed = data.readableBytes() + padding;
            if (connection().stream(id).getProperty(exchangeKey)
                    instanceof Http2Exchange exchange) {
                consumed -= exchange.body.receive(data);
                if (endOfStream) {
                    exchange.body.receiveEnd();
                }
            }
            return consumed;
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            if (stream.getProperty(exchangeKey) instanceof Http2Exchange exchange) {
                exchange.end();
            }
        }
    }

    private static final class Builder
            extends AbstractHttp2ConnectionHandlerBuilder<Http2Handler, Builder> {
        private final ClientConnection client;
        private final ConnectionSteering steering;

        Builder(ClientConnection client, ConnectionSteering steering) {
            this.steering = steering;
            this.client = client;
        }

        Http2Handler build(long streamsMax) {
            Http2Connection streams = new DefaultHttp2Connection(true);
            // Clients of etcd set no priorities, and Netty's default keeps a tree of them.
            streams.remote()
                    .flowController(
                            new DefaultHttp2RemoteFlowController(
                                    streams, new UniformStreamByteDistributor(streams)));
            streams.local()
                    .flowController(
                            new DefaultHttp2LocalFlowController(
                                    streams,
                                    DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO,
                                    /* autoRefillConnectionWindow= */ true));
            return connection(streams)
                    .initialSettings(
                            new Http2Settings()
                                    .initialWindowSize(STREAM_WINDOW_BYTES)
                                    .maxConcurrentStreams(streamsMax)
                                    .maxHeaderListSize(ClientConnection.HEADER_BYTES_MAX))
                    .decoderEnforceMaxRstFramesPerWindow(RESETS_MAX, RESETS_WINDOW_SECONDS)
                    .encoderEnforceMaxRstFramesPerWindow(RESETS_MAX, RESETS_WINDOW_SECONDS)
                    .build();
        }

        @Override
        protected Http2Handler build(
                Http2ConnectionDecoder decoder,
                Http2ConnectionEncoder encoder,
                Http2Settings settings) {
            return new Http2Handler(decoder, encoder, settings, client, steering);
        }
    }
}
