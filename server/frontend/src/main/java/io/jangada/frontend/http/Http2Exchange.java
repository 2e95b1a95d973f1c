package io.jangada.frontend.http;

import io.jangada.frontend.http.codec.HeaderList;
import io.jangada.frontend.http.codec.ResponseFormat;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GenericFutureListener;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/** An exchange on one HTTP/2 stream. It ends when the stream closes. */
public final class Http2Exchange extends HttpExchange
        implements GenericFutureListener<Future<? super Void>> {
    private final Http2Handler http2;
    private final Http2Stream stream;

    // Its place among the YoungExchanges, while it is young.
    @Nullable Http2Exchange older;
    @Nullable Http2Exchange newer;
    boolean hasSeenTick;

    private boolean young = true;
    private boolean requestEnded;

    /** Null unless {@link #tryWriteShortResponse} has written the response. */
    private @Nullable ChannelFuture shortResponse;

    private int shortResponseBytes;
    private boolean hasLongResponse;

    Http2Exchange(
            ClientConnection connection,
            HeaderList headers,
            Http2Handler http2,
            Http2Stream stream) {
        super(connection, headers);
        this.http2 = http2;
        this.stream = stream;
    }

    @Override
    public void markShed() {
        http2.readGate.onRequestShed();
    }

    @Override
    public boolean isYoung() {
        return young;
    }

    /** Starts the timers that a short call does without. */
    void age() {
        young = false;
        if (!requestEnded) {
            var _ = body();
        }
        if (shortResponse != null) {
            output().track(shortResponse, 0);
        }
        if (call != null) {
            call.onAged();
        }
    }

    /** Passes on the payload of a frame, and returns how many of its bytes have to wait. */
    int receive(ByteBuf data, boolean last) {
        if (last && body == null && tryReadWholeBody(data)) {
            requestEnded = true;
            return 0;
        }
        int waiting = body().receive(data);
        if (last) {
            receiveEnd();
        }
        return waiting;
    }

    private boolean tryReadWholeBody(ByteBuf data) {
        try {
            return isResponseClosed() || (call != null && call.tryReadWholeBody(data));
        } catch (RuntimeException | OutOfMemoryError fault) {
            fail(fault);
            return true;
        }
    }

    void receiveEnd() {
        requestEnded = true;
        body().receiveEnd();
    }

    @Override
    Future<?> sendHeaders(Http2Headers response, boolean last) {
        ChannelHandlerContext context = http2.context();
        // Netty resets a stream by itself after a protocol error.
        return stream.isResetSent()
                ? context.newSucceededFuture()
                : http2.encoder()
                        .writeHeaders(
                                context, stream.id(), response, 0, last, context.newPromise());
    }

    @Override
    Future<?> sendData(ByteBuf data, boolean last) {
        hasLongResponse |= data.readableBytes() > WriteSlicer.SLICE_BYTES;
        return connection
                .slicer()
                .writeSliced(data, output(), (slice, end) -> sendSlice(slice, end && last));
    }

    /**
     * Writes a whole response straight into the socket's next buffer. Returns false, and does
     * nothing, if it takes several frames or would have to wait.
     */
    public boolean tryWriteShortResponse(ResponseFormat format, Object message, int bodyBytes) {
        if (isResponseClosed() || stream.isResetSent() || !http2.canSendAtOnce(stream, bodyBytes)) {
            return false;
        }
        ChannelFuture written = http2.writeResponse(stream, format, message, bodyBytes);
        shortResponse = written;
        shortResponseBytes = bodyBytes;
        closeResponse();
        if (!young) {
            output().track(written, 0);
        }
        ChannelFuture _ = written.addListener(this);
        return true;
    }

    /** The socket has taken the short response, or never will. */
    @Override
    public void operationComplete(Future<? super Void> written) {
        if (written.isSuccess()) {
            http2.slicer.sentBytes += shortResponseBytes;
        }
        http2.closeStreamLocal(stream, (ChannelFuture) written);
        if (!requestEnded) {
            stopRequest(written);
        }
    }

    @Override
    protected boolean waitsForConnection() {
        return hasLongResponse
                && http2.slicer.hasProgress(eventLoop().ticker().nanoTime())
                && http2.encoder().flowController().windowSize(stream) > 0;
    }

    private Future<?> sendSlice(ByteBuf slice, boolean last) {
        ChannelHandlerContext context = http2.context();
        return http2.encoder()
                .writeData(context, stream.id(), slice, 0, last, context.newPromise());
    }

    @Override
    void onLastWrite(Future<?> written) {
        if (!requestEnded) {
            Future<?> _ = written.addListener(this::stopRequest);
        }
    }

    /** Tells a client that is still sending to stop, as in RFC 9113, section 8.1. */
    private void stopRequest(Future<?> response) {
        if (response.isSuccess() && !requestEnded && !hasEnded()) {
            reset(Http2Error.NO_ERROR);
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
        long sentBefore = http2.slicer.sentBytes;
        Runnable check =
                () -> {
                    if (http2.slicer.sentBytes == sentBefore) {
                        connection.closeNow();
                    } else {
                        closeUnlessSocketIsRead();
                    }
                };
        Future<?> timer = eventLoop().schedule(check, Transfer.STEP_SECONDS_MAX, TimeUnit.SECONDS);
        whenEnded(() -> timer.cancel(false));
    }

    /** Tells the client to send further requests on another connection. Open ones go on. */
    public void dismissClient(Dismissal how) {
        http2.dismiss(how);
    }

    /** Returns whether the client has probably kept this request until its connection was ready. */
    public boolean hasAwaitedConnection() {
        return http2.hasJustBecomeReady();
    }

    /** Like {@link #reset}, and promises that nothing was done. The client loses its connection. */
    public void refuse() {
        if (!hasEnded()) {
            closeResponse();
            dismissClient(Dismissal.FAILING_RECONNECT); // First, so that the retry goes elsewhere.
            reset(Http2Error.REFUSED_STREAM);
        }
    }

    private void reset(Http2Error error) {
        http2.reset(stream.id(), error);
        connection.scheduleFlush();
    }

    @Override
    boolean canReceive() {
        return !hasEnded();
    }

    @Override
    void widenWindow(int bytes) {
        if (bytes < Http2Handler.STREAM_WINDOW_BYTES || requestEnded || hasEnded()) {
            return;
        }
        try {
            http2.decoder().flowController().incrementWindowSize(stream, bytes);
            connection.scheduleFlush();
        } catch (Http2Exception overflow) {
            http2.onError(http2.context(), false, overflow);
        }
    }

    @Override
    void onBacklogRead(int bytes) {
        try {
            if (http2.decoder().flowController().consumeBytes(stream, bytes)) {
                connection.scheduleFlush();
            }
        } catch (Http2Exception overdrawn) {
            http2.onError(http2.context(), false, overdrawn);
        }
    }
}
