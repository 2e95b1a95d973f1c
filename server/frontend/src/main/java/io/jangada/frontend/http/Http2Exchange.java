package io.jangada.frontend.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.concurrent.Future;

import java.util.concurrent.TimeUnit;

/** An exchange on one HTTP/2 stream. It ends when the stream closes. */
public final class Http2Exchange extends HttpExchange {
    private final Http2Handler http2;
    private final ChannelHandlerContext context;
    private final Http2Stream stream;

    Http2Exchange(
            ClientConnection connection,
            Http2Headers headers,
            Http2Handler http2,
            ChannelHandlerContext context,
            Http2Stream stream) {
        super(connection, headers);
        this.http2 = http2;
        this.context = context;
        this.stream = stream;
    }

    @Override
    public boolean isHttp2() {
        return true;
    }

    @Override
    public void markShed() {
        http2.readGate.onRequestShed();
    }

    @Override
    Future<?> sendHeaders(Http2Headers response, boolean last) {
        // Netty resets a stream by itself after a protocol error.
        return stream.isResetSent()
                ? context.newSucceededFuture()
                : http2.encoder()
                        .writeHeaders(
                                context, stream.id(), response, 0, last, context.newPromise());
    }

    @Override
    Future<?> sendData(ByteBuf data, boolean last) {
        noteWait(data.readableBytes());
        return output.slicer.writeSliced(
                data, output, (slice, end) -> sendSlice(slice, end && last));
    }

    /**
     * Writes a whole response that ends with trailers, as gRPC's do, and releases {@code body}.
     *
     * @param body not empty
     */
    public void writeWhole(
            ReadOnlyHttp2Headers headers, ByteBuf body, ReadOnlyHttp2Headers trailers) {
        if (isResponseClosed() || stream.isResetSent()) {
            body.release();
            return;
        }
        noteWait(body.readableBytes());
        ChannelFuture _ =
                http2.encoder()
                        .frameWriter()
                        .writeHeaders(
                                context, stream.id(), headers, 0, false, context.voidPromise());
        stream.headersSent(/* isInformational= */ false);
        ChannelPromise written = context.newPromise();

        http2.encoder()
                .flowController()
                .addFlowControlled(
                        stream, new LastMessage(http2, stream, output, body, trailers, written));
        afterWrite(written, true);
    }

    private void noteWait(int bytes) {
        if (bytes > WriteSlicer.SLICE_BYTES) {
            // Short responses, the common case, save this allocation.
            memory().setWaitsForConnection(this::waitsForConnection);
        }
    }

    private boolean waitsForConnection() {
        return output.slicer.hasProgress(context.executor().ticker().nanoTime())
                && http2.encoder().flowController().windowSize(stream) > 0;
    }

    private Future<?> sendSlice(ByteBuf slice, boolean last) {
        return http2.encoder()
                .writeData(context, stream.id(), slice, 0, last, context.newPromise());
    }

    /** Tells a client that is still sending to stop, as in RFC 9113, section 8.1. */
    @Override
    void onLastWrite(Future<?> written) {
        if (!body.isComplete()) {
            Future<?> _ =
                    written.addListener(_ -> {
                        if (written.isSuccess() && !body.isComplete() && !hasEnded()) {
                            reset(Http2Error.NO_ERROR);
                        }
                    });
        }
    }

    /** After this code etcd's clients resume a watch and repeat no write. CANCEL ends a watch. */
    @Override
    void sendReset() {
        reset(Http2Error.INTERNAL_ERROR);
        closeUnlessSocketIsRead();
    }

    /** The stream keeps its memory until the socket has taken the reset. */
    private void closeUnlessSocketIsRead() {
        long sentBefore = output.slicer.sentBytes();
        Runnable check =
                () -> {
                    if (output.slicer.sentBytes() == sentBefore) {
                        connection.closeNow();
                    } else {
                        closeUnlessSocketIsRead();
                    }
                };
        Future<?> timer = eventLoop().schedule(check, Transfer.STEP_SECONDS_MAX, TimeUnit.SECONDS);
        whenEnded(() -> timer.cancel(false));
    }

    @Override
    public void dismissClient(Dismissal how) {
        http2.dismiss(context, how);
    }

    @Override
    public boolean hasAwaitedConnection() {
        return http2.hasJustBecomeReady();
    }

    @Override
    void sendRefusal() {
        dismissClient(Dismissal.FAILING_RECONNECT); // First, so that the retry goes elsewhere.
        reset(Http2Error.REFUSED_STREAM);
    }

    private void reset(Http2Error error) {
        ChannelFuture _ =
                http2.resetStream(context, stream.id(), error.code(), context.newPromise());
        connection.scheduleFlush();
    }

    @Override
    boolean canReceive() {
        return !hasEnded();
    }

    @Override
    void widenWindow(int bytes) {
        if (bytes < Http2Handler.STREAM_WINDOW_BYTES || body.isComplete() || hasEnded()) {
            return;
        }
        try {
            http2.decoder().flowController().incrementWindowSize(stream, bytes);
            connection.scheduleFlush();
        } catch (Http2Exception overflow) {
            http2.onError(context, false, overflow);
        }
    }

    @Override
    void onBacklogRead(int bytes) {
        try {
            if (http2.decoder().flowController().consumeBytes(stream, bytes)) {
                connection.scheduleFlush();
            }
        } catch (Http2Exception overdrawn) {
            http2.onError(context, false, overdrawn);
        }
    }
}
