package io.jangada.frontend.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * The body and the trailers of an HTTP/2 response, as one entry in the queue of Netty's flow
 * control. Its encoder would queue, split and complete each of the two by itself. Owned by the
 * connection's event loop.
 */
final class LastMessage implements Http2RemoteFlowController.FlowControlled, ChannelFutureListener {
    private final Http2Handler http2;
    private final Http2Stream stream;
    private final ResponseOutput output;
    private final ByteBuf body;
    private final int bodyBytes;
    private final Http2Headers trailers;
    private final ChannelPromise written;
    private int sentBytes;

    /** The bytes of the last slice, which {@link #written} reports together with the trailers. */
    private int lastSliceBytes;

    /**
     * @param body not empty; it is released when {@code written} completes
     * @param written succeeds when the socket has taken the trailers
     */
    LastMessage(
            Http2Handler http2,
            Http2Stream stream,
            ResponseOutput output,
            ByteBuf body,
            Http2Headers trailers,
            ChannelPromise written) {
        this.http2 = http2;
        this.stream = stream;
        this.output = output;
        this.body = body;
        this.bodyBytes = body.readableBytes();
        this.trailers = trailers;
        this.written = written;
        output.begin(bodyBytes);
        ChannelFuture _ = written.addListener(this);
    }

    @Override
    public int size() {
        return bodyBytes - sentBytes;
    }

    @Override
    public void write(ChannelHandlerContext context, int allowedBytes) {
        int bytes = Math.min(size(), Math.min(allowedBytes, WriteSlicer.SLICE_BYTES));
        if (bytes == size()) {
            ChannelFuture _ = writeSlice(context, bytes, context.voidPromise());
            lastSliceBytes = bytes;
            ChannelFuture _ =
                    http2.encoder()
                            .frameWriter()
                            .writeHeaders(context, stream.id(), trailers, 0, true, written);
        } else if (bytes > 0) {
            output.slicer.count(writeSlice(context, bytes, context.newPromise()), bytes, output);
        }
    }

    private ChannelFuture writeSlice(
            ChannelHandlerContext context, int bytes, ChannelPromise promise) {
        ChannelFuture slice =
                http2.encoder()
                        .frameWriter()
                        .writeData(
                                context,
                                stream.id(),
                                body.readRetainedSlice(bytes),
                                0,
                                false,
                                promise);
        sentBytes += bytes;
        return slice;
    }

    @Override
    public void writeComplete() {}

    /** The socket has taken the trailers, or never will. */
    @Override
    public void operationComplete(ChannelFuture result) {
        if (result.isSuccess()) {
            output.slicer.onSent(lastSliceBytes, output);
        }
        body.release();
        output.end(bodyBytes);
        if (size() == 0) {
            http2.closeStreamLocal(stream, result);
        }
    }

    @Override
    public void error(ChannelHandlerContext context, Throwable cause) {
        boolean _ = written.tryFailure(cause);
        http2.onError(context, /* outbound= */ true, cause);
    }

    @Override
    public boolean merge(
            ChannelHandlerContext context, Http2RemoteFlowController.FlowControlled next) {
        return false;
    }
}
