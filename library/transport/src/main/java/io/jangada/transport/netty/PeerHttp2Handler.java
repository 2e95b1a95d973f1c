package io.jangada.transport.netty;

import io.jangada.transport.stream.Status;
import io.jangada.transport.stream.StreamMessage;
import io.jangada.transport.stream.TransportSockets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionEncoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;

import org.jspecify.annotations.Nullable;

import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What both ends of a peer connection do with HTTP/2: pass frames to each {@link PeerStream}, and
 * ping a silent peer. Owned by the connection's event loop.
 */
abstract sealed class PeerHttp2Handler extends Http2ConnectionHandler
        permits PeerServerHandler, PeerClientHandler {
    /**
     * What a stream may send in its turn. With Netty's 1 KiB, a congested connection spends its CPU
     * on frames.
     */
    private static final int TURN_BYTES_MIN = 4 << 10;

    private static final int READ_BYTES_MIN = 2 << 10;

    /** Smaller reads are empty probes and heartbeats, which pass even if full packets do not. */
    private static final int CHUNK_BYTES_MIN = 1024;

    /** Messages stop at the high water mark, so only responses to control frames get this far. */
    private static final int UNSENT_WATER_MARKS_MAX = 4;

    /** The silence before a ping. Peers of 0.8.0 use the same. */
    private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Status CLOSED =
            Status.UNAVAILABLE.withDescription("the connection was closed");

    final Channel socket;
    final ConnectionExecutor executor;

    final PortKind kind;
    private final IntObjectMap<PeerStream> streams = new IntObjectHashMap<>();

    /** Counts the reads, because one DATA frame may take seconds on a slow link. */
    final AtomicLong chunks = new AtomicLong();

    /** Whether the peer's first SETTINGS frame has arrived. */
    boolean established;

    private @Nullable ChannelHandlerContext context;
    private @Nullable Future<?> keepAlive;
    private @Nullable Status failure;
    private long lastReadNanos;
    private boolean pinged;
    private boolean trusted;

    /** A caller has the limits of a peer. */
    PeerHttp2Handler(boolean server, PortKind kind, Channel socket, ConnectionExecutor executor) {
        Http2ConnectionEncoder encoder = newEncoder(server, server ? kind.callsMax : 0);
        var headers =
                new DefaultHttp2HeadersDecoder(/* validateHeaders= */ true, kind.headerBytesMax);
        Http2Settings settings =
                server ? new Http2Settings() : new Http2Settings().pushEnabled(false);
        super(
                new DefaultHttp2ConnectionDecoder(
                        encoder.connection(), encoder, new DefaultHttp2FrameReader(headers)),
                encoder,
                settings.maxConcurrentStreams(server ? kind.callsMax : 0)
                        .initialWindowSize(TransportSockets.WINDOW_BYTES)
                        .maxFrameSize(kind.burstBytes)
                        .maxHeaderListSize(kind.headerBytesMax));
        this.kind = kind;
        this.socket = socket;
        this.executor = executor;
    }

    private static Http2ConnectionEncoder newEncoder(boolean server, int remoteStreamsMax) {
        Http2Connection streams = new DefaultHttp2Connection(server);
        var distributor = new UniformStreamByteDistributor(streams);
        distributor.minAllocationChunk(TURN_BYTES_MIN);
        streams.remote().flowController(new DefaultHttp2RemoteFlowController(streams, distributor));
        streams.local()
                .flowController(
                        new DefaultHttp2LocalFlowController(
                                streams,
                                DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO,
                                /* autoRefillConnectionWindow= */ true));
        streams.remote().maxActiveStreams(remoteStreamsMax);
        // Hellos and error texts vary, and the connection's table would keep each of them.
        return new DefaultHttp2ConnectionEncoder(
                streams, new DefaultHttp2FrameWriter((name, _) -> PeerHeaders.varies(name)));
    }

    abstract void onEstablished();

    /** The socket has closed, and all streams have ended. */
    abstract void onClosed(Status reason);

    /** Call it once, from the constructor. */
    final void listen(FrameListener listener) {
        decoder().frameListener(listener);
        connection().addListener(listener);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) throws Exception {
        context = added;
        added.pipeline().addBefore(added.name(), null, new IdleFlushFilter());
        // The task runs after the error that closed the socket has passed the pipeline.
        var _ = socket.closeFuture().addListener(_ -> executor.executeLater(this::endStreams));
        super.handlerAdded(added);
    }

    /**
     * Only a caller gets this event, and it sends no ping before the peer's SETTINGS. A connection
     * that is half open from the start would otherwise hold every later call.
     */
    @Override
    public void channelActive(ChannelHandlerContext connected) throws Exception {
        Runnable giveUp = () -> abort(Http2Error.NO_ERROR, "the peer did not begin HTTP/2 in time");
        keepAlive = executor.schedule(giveUp, PING_NANOS);
        super.channelActive(connected);
    }

    private void cancelKeepAlive() {
        if (keepAlive != null) {
            keepAlive.cancel(false);
        }
    }

    private void endStreams() {
        cancelKeepAlive();
        Status reason = Objects.requireNonNullElse(failure, CLOSED);
        List.copyOf(streams.keySet()).forEach(id -> endStream(id, reason));
        onClosed(reason);
    }

    final void endStream(int id, Status reason) {
        PeerStream stream = streams.remove(id);
        if (stream != null) {
            stream.detach(reason);
        }
    }

    final void addStream(int id, PeerStream stream) {
        streams.put(id, stream);
        stream.attach(this, id);
    }

    /** Allows the large buffers that an unverified connection must not get. */
    final void trust() {
        trusted = true;
        socket.config()
                .setWriteBufferWaterMark(
                        new WriteBufferWaterMark(kind.burstBytes / 2, kind.burstBytes));
    }

    /** A read buffer grows only as reads fill it. */
    static AdaptiveRecvByteBufAllocator newReadBuffers(PortKind kind) {
        return new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_MIN, kind.burstBytes);
    }

    final long nowNanos() {
        return socket.eventLoop().ticker().nanoTime();
    }

    @Override
    public void channelRead(ChannelHandlerContext reading, Object data) throws Exception {
        lastReadNanos = nowNanos();
        pinged = false;
        if (((ByteBuf) data).readableBytes() >= CHUNK_BYTES_MIN) {
            chunks.incrementAndGet();
        }
        super.channelRead(reading, data);
        if (socket.isActive()
                && socket.bytesBeforeWritable()
                        > (long) UNSENT_WATER_MARKS_MAX
                                * socket.config().getWriteBufferHighWaterMark()) {
            abort(Http2Error.ENHANCE_YOUR_CALM, "the peer sends frames, but does not read");
        }
    }

    private void checkKeepAlive() {
        if (pinged || !socket.isOpen()) {
            abort(Http2Error.NO_ERROR, "the peer did not respond to a keep-alive ping");
            return;
        }
        long delayNanos = PING_NANOS - (nowNanos() - lastReadNanos);
        if (delayNanos <= 0 && streams.isEmpty()) {
            delayNanos = PING_NANOS; // grpc-java closes a connection that pings without a call.
        } else if (delayNanos <= 0) {
            pinged = true;
            delayNanos = kind.pingTimeout.toNanos();
            var _ = encoder().writePing(context(), false, 0, context().newPromise());
            flush();
        }
        keepAlive = executor.schedule(this::checkKeepAlive, delayNanos);
    }

    /** Tells the peer why, and closes the socket without waiting for the calls. */
    final void abort(Http2Error error, String reason) {
        recordFailure(Status.UNAVAILABLE.withDescription(reason));
        if (established && socket.isActive()) {
            sendGoAway(connection().remote().lastStreamCreated(), error, reason);
        }
        NettyPlatform.closeSocket(socket);
    }

    final void sendGoAway(int lastStreamId, Http2Error error, String reason) {
        ByteBuf text = Unpooled.copiedBuffer(reason, StandardCharsets.UTF_8);
        var _ = goAway(context(), lastStreamId, error.code(), text, context().newPromise());
        flush();
    }

    /** The first failure explains the others. */
    final void recordFailure(Status status) {
        if (failure == null || failure.cause() instanceof ClosedChannelException) {
            failure = status;
        }
    }

    @Override
    protected void onConnectionError(
            ChannelHandlerContext failed,
            boolean outbound,
            Throwable cause,
            @Nullable Http2Exception error) {
        recordFailure(PeerErrorHandler.toStatus(cause));
        super.onConnectionError(failed, outbound, cause, error);
    }

    /** Frames that were in flight when their stream closed are normal, and need no reset. */
    @Override
    protected void onStreamError(
            ChannelHandlerContext failed,
            boolean outbound,
            Throwable cause,
            Http2Exception.StreamException error) {
        if (streams.containsKey(error.streamId()) || error.error() != Http2Error.STREAM_CLOSED) {
            endStream(error.streamId(), PeerErrorHandler.toStatus(cause));
            super.onStreamError(failed, outbound, cause, error);
        }
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    ChannelFuture writeHeaders(int id, Http2Headers headers, boolean endOfStream) {
        return encoder()
                .writeHeaders(context(), id, headers, 0, endOfStream, context().newPromise());
    }

    ChannelFuture writeMessage(int id, StreamMessage message) {
        ChannelPromise written = context().newPromise();
        Http2Stream stream = connection().stream(id);
        if (stream == null) {
            return written.setFailure(new ClosedChannelException());
        }
        encoder()
                .flowController()
                .addFlowControlled(
                        stream, new OutgoingMessage(message, encoder().frameWriter(), id, written));
        return written;
    }

    final void halfClose(int id) {
        ChannelPromise written = context().newPromise();
        var _ = encoder().writeData(context(), id, Unpooled.EMPTY_BUFFER, 0, true, written);
    }

    final void cancel(int id) {
        Http2Stream stream = connection().stream(id);
        if (stream != null) {
            var _ = resetStream(context(), id, Http2Error.CANCEL.code(), context().newPromise());
            flush();
            stream.close(); // Netty would keep the unsent messages until the socket takes the
            // reset.
        }
        endStream(id, Status.CANCELLED);
    }

    final void flush() {
        flush(context());
    }

    /** Returns received bytes to the stream's flow control window. */
    final void consume(int id, int bytes) {
        try {
            if (bytes > 0
                    && decoder().flowController().consumeBytes(connection().stream(id), bytes)) {
                flush();
            }
        } catch (Http2Exception broken) {
            onError(context(), false, broken);
        }
    }

    /** Passes frames to their streams. */
    class FrameListener extends Http2EventAdapter {
        @Override
        public void onSettingsRead(ChannelHandlerContext reading, Http2Settings settings)
                throws Http2Exception {
            if (!established) {
                established = true;
                decoder()
                        .flowController()
                        .incrementWindowSize(
                                connection().connectionStream(),
                                TransportSockets.WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
                cancelKeepAlive();
                checkKeepAlive();
                onEstablished();
            }
        }

        /** May add the stream that the headers are then passed to. */
        void beforeHeaders(int id, Http2Headers headers) {}

        /** Netty reports all headers through this overload. */
        @Override
        public void onHeadersRead(
                ChannelHandlerContext reading,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean endOfStream) {
            beforeHeaders(id, headers);
            PeerStream stream = streams.get(id);
            if (stream != null) {
                stream.receiveHeaders(headers, endOfStream);
            }
        }

        @Override
        public int onDataRead(
                ChannelHandlerContext reading,
                int id,
                ByteBuf data,
                int padding,
                boolean endOfStream) {
            PeerStream stream = streams.get(id);
            if (stream != null) {
                stream.receiveData(data, endOfStream, trusted);
                return padding;
            }
            return data.readableBytes() + padding;
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext reading, int id, long code) {
            endStream(
                    id,
                    Status.UNAVAILABLE.withDescription(
                            "the peer reset the stream with HTTP/2 error " + code));
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            endStream(stream.id(), Objects.requireNonNullElse(failure, CLOSED));
        }
    }
}
