package io.jangada.transport.netty;

import io.jangada.transport.stream.StreamMessage;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.util.concurrent.Future;

import java.nio.ByteBuffer;

/**
 * An encoded message in Netty's flow controller. Its buffer has room for the header of a DATA
 * frame, so a message that fits into one frame reaches the socket as one buffer, without a further
 * copy. Owned by the connection's event loop.
 */
final class OutgoingMessage implements Http2RemoteFlowController.FlowControlled {
    private static final int HEADER_BYTES = Http2CodecUtil.FRAME_HEADER_LENGTH;

    private final Http2FrameWriter frames;
    private final int streamId;
    private final ChannelPromise written;
    private final ByteBuf data;

    /** While this is above 0, the message owns {@link #data}, and ends it with that many bytes. */
    private int unsentBytes;

    /** {@code written} completes when the socket has taken the whole message. */
    OutgoingMessage(
            StreamMessage message, Http2FrameWriter frames, int streamId, ChannelPromise written) {
        this.frames = frames;
        this.streamId = streamId;
        this.written = written;
        this.unsentBytes = PeerMessageReader.PREFIX_BYTES + message.size();
        int bytes = HEADER_BYTES + unsentBytes;
        this.data = written.channel().alloc().directBuffer(bytes).writerIndex(bytes);
        ByteBuffer encoding = data.internalNioBuffer(HEADER_BYTES, unsentBytes);
        encoding.put((byte) 0).putInt(message.size());
        message.writeTo(encoding);
    }

    @Override
    public int size() {
        return unsentBytes;
    }

    @Override
    public void write(ChannelHandlerContext context, int allowedBytes) {
        int start = data.writerIndex() - unsentBytes;
        int bytes = Math.min(unsentBytes, allowedBytes);
        unsentBytes -= bytes;
        if (start == HEADER_BYTES
                && unsentBytes == 0
                && bytes <= frames.configuration().frameSizePolicy().maxFrameSize()) {
            data.setMedium(0, bytes)
                    .setByte(3, Http2FrameTypes.DATA)
                    .setByte(4, 0)
                    .setInt(5, streamId);
            var _ = context.write(data, written);
        } else if (unsentBytes == 0) {
            var _ = frames.writeData(context, streamId, data.readerIndex(start), 0, false, written);
        } else {
            var _ =
                    frames.writeData(
                            context,
                            streamId,
                            data.retainedSlice(start, bytes),
                            0,
                            false,
                            context.newPromise().addListener(this::onPieceWritten));
        }
    }

    /** The other end could not parse what follows a missing piece. */
    private void onPieceWritten(Future<?> piece) {
        if (!piece.isSuccess()) {
            NettyPlatform.closeSocket(written.channel());
        }
    }

    @Override
    public void error(ChannelHandlerContext context, Throwable cause) {
        if (unsentBytes > 0) {
            unsentBytes = 0;
            data.release();
        }
        written.tryFailure(cause);
    }

    @Override
    public void writeComplete() {}

    @Override
    public boolean merge(
            ChannelHandlerContext context, Http2RemoteFlowController.FlowControlled next) {
        return false;
    }
}
