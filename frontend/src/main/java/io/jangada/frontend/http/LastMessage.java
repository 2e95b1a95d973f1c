package io.jangada.frontend.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * The body and the trailers of an HTTP/2 response, as one entry in the queue of Netty's flow
 * control. Its encoder would queue, split and complete each of the two by itself. Owned by the
 * connection's event loop.
 */
final class LastMessage implements Http2RemoteFlowController.FlowControlled {
    private final Http2Handler http2;
    private final Http2Stream stream;
    private final ResponseOutput output;
    private final byte[] body;
    private final Http2Headers trailers;
    private final ChannelPromise written;
    private int sentBytes;

    /**
     * @param body not empty
     * @param written succeeds when the socket has taken the trailers
     */
    LastMessage(
            Http2Handler http2,
            Http2Stream stream,
            ResponseOutput output,
            byte[] body,
            Http2Headers trailers,
            ChannelPromise written) {
        this.http2 = http2;
        this.stream = stream;
        this.output = output;
        this.body = body;
        this.trailers = trailers;
        this.written = written;
    }

    @Override
    public int size() {
        return body.length - sentBytes;
    }

    @Override
    public void write(ChannelHandlerContext context, int allowedBytes) {
        int bytes = Math.min(size(), Math.min(allowedBytes, WriteSlicer.SLICE_BYTES));
        if (bytes == 0) {
            return;
        }
        Http2FrameWriter frames = http2.encoder().frameWriter();
        ByteBuf slice = Unpooled.wrappedBuffer(body, sentBytes, bytes);
        sentBytes += bytes;
        output.slicer.count(
                frames.writeData(context, stream.id(), slice, 0, false, context.newPromise()),
                bytes,
                output);
        if (size() == 0) {
            ChannelFuture _ = frames.writeHeaders(context, stream.id(), trailers, 0, true, written);
        }
    }

    @Override
    public void writeComplete() {
        http2.closeStreamLocal(stream, written);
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
