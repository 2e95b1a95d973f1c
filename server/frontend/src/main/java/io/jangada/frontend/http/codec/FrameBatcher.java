package io.jangada.frontend.http.codec;

import static io.netty.handler.codec.http2.Http2CodecUtil.FRAME_HEADER_LENGTH;
import static io.netty.handler.codec.http2.Http2Flags.END_HEADERS;
import static io.netty.handler.codec.http2.Http2Flags.END_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GenericFutureListener;
import io.netty.util.concurrent.PromiseNotifier;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Encodes consecutive short HTTP/2 frames into one buffer. Netty's writer takes two buffers and two
 * writes for each frame, which makes six for a response. As a handler it follows the encoder, so
 * that no other write overtakes a batch. Owned by the connection's event loop.
 */
public final class FrameBatcher extends ChannelOutboundHandlerAdapter {
    /** A longer payload that is encoded already is not copied. */
    static final int PAYLOAD_BYTES_MAX = 2 << 10;

    /** A batch of this size is passed on before the flush, so that flow control counts it. */
    static final int BATCH_BYTES = 4 << 10;

    private static final int INITIAL_BYTES = 256;

    /** An unsent frame's promise and listeners, and its share of the call that they refer to. */
    static final int FRAME_HEAP_BYTES = 512;

    private final ResponseHeadersEncoder hpack = new ResponseHeadersEncoder();
    final Http2FrameWriter writer = new Writer();

    /** Null while this handler is not in a pipeline. */
    private @Nullable ChannelHandlerContext ownContext;

    private @Nullable Batch batch;
    private int unsentFrames;

    /** The encoder may have written before this handler was added. */
    private boolean needsFlush = true;

    /** Frames in one buffer. As a promise, it completes when the socket has taken them. */
    private final class Batch extends DefaultChannelPromise
            implements GenericFutureListener<Future<? super Void>> {
        final ByteBuf frames;
        int frameCount;

        Batch(ChannelHandlerContext context) {
            super(context.channel());
            frames = context.alloc().directBuffer(INITIAL_BYTES);
        }

        ByteBuf writeFrameHeader(int payloadBytes, byte type, int flags, int streamId) {
            return frames.writeInt(payloadBytes << Byte.SIZE | type)
                    .writeByte(flags)
                    .writeInt(streamId);
        }

        @Override
        public void operationComplete(Future<? super Void> sent) {
            unsentFrames -= frameCount;
        }
    }

    /** Returns the heap of the batched frames that the socket has not taken. */
    public long unsentHeapBytes() {
        return (long) FRAME_HEAP_BYTES * unsentFrames;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ownContext = context;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        ownContext = null;
        writeBatch(context); // The closed channel releases it and fails its promises.
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        writeBatch(context);
        needsFlush = true;
        ChannelFuture _ = context.write(message, promise);
    }

    /** Netty flushes after every read, which would call the TLS engine with nothing to send. */
    @Override
    public void flush(ChannelHandlerContext context) {
        writeBatch(context);
        ChannelOutboundBuffer unsent = context.channel().unsafe().outboundBuffer();
        if (needsFlush || unsent == null || unsent.totalPendingWriteBytes() > 0) {
            needsFlush = false;
            context.flush();
        }
    }

    private void writeBatch(ChannelHandlerContext context) {
        Batch full = batch;
        if (full != null) {
            batch = null;
            needsFlush = true;
            ChannelFuture _ = context.write(full.frames, full);
        }
    }

    /** Returns whether {@link #writeResponse} may be called for a body of this length. */
    public boolean canWriteResponse(int bodyBytes) {
        return bodyBytes <= Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE
                && ownContext != null
                && !hpack.owesSizeUpdate;
    }

    /**
     * Writes the three frames of a whole response, or nothing if the encoding throws. The caller
     * does the flow control. The result succeeds when the socket has taken them.
     */
    public ChannelFuture writeResponse(
            int streamId, ResponseFormat format, Object message, int bodyBytes) {
        byte[] headers = format.headerBlock;
        byte[] trailers = format.trailerBlock;
        int bodyOffset = 2 * FRAME_HEADER_LENGTH + headers.length;
        Batch open = openBatch(bodyOffset + bodyBytes + FRAME_HEADER_LENGTH + trailers.length);
        int bodyIndex = open.frames.writerIndex() + bodyOffset;
        format.encode(message, open.frames.internalNioBuffer(bodyIndex, bodyBytes));
        open.writeFrameHeader(headers.length, HEADERS, END_HEADERS, streamId).writeBytes(headers);
        open.writeFrameHeader(bodyBytes, DATA, 0, streamId).writerIndex(bodyIndex + bodyBytes);
        open.writeFrameHeader(trailers.length, HEADERS, END_HEADERS | END_STREAM, streamId)
                .writeBytes(trailers);
        countFrames(open, 3);
        return open;
    }

    /** Returns the current batch, with room for {@code bytes} more. */
    private Batch openBatch(int bytes) {
        if (batch == null) {
            batch = new Batch(Objects.requireNonNull(ownContext));
            ChannelFuture _ = batch.addListener(batch);
        }
        batch.frames.ensureWritable(bytes);
        return batch;
    }

    private void countFrames(Batch open, int frames) {
        open.frameCount += frames;
        unsentFrames += frames;
        if (open.frames.writerIndex() >= BATCH_BYTES) {
            writeBatch(Objects.requireNonNull(ownContext));
        }
    }

    private final class Writer extends DefaultHttp2FrameWriter {
        Writer() {
            super(hpack);
        }

        @Override
        public ChannelFuture writeData(
                ChannelHandlerContext context,
                int streamId,
                ByteBuf data,
                int padding,
                boolean last,
                ChannelPromise promise) {
            int bytes = data.readableBytes();
            if (ownContext == null || padding > 0 || bytes > PAYLOAD_BYTES_MAX) {
                return super.writeData(context, streamId, data, padding, last, promise);
            }
            Batch open;
            try {
                open = openBatch(FRAME_HEADER_LENGTH + bytes);
                open.writeFrameHeader(bytes, DATA, last ? END_STREAM : 0, streamId)
                        .writeBytes(data);
            } catch (OutOfMemoryError failure) {
                return promise.setFailure(failure);
            } finally {
                data.release();
            }
            if (!promise.isVoid()) {
                ChannelFuture _ = open.addListener(new PromiseNotifier<>(false, promise));
            }
            countFrames(open, 1);
            return promise;
        }
    }
}
