package io.jangada.frontend.http.codec;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Encodes consecutive short HTTP/2 frames into one buffer. Netty's writer takes two buffers and two
 * writes for each frame, which makes six for a response. As a handler it follows the encoder, so
 * that no other write overtakes a batch. Owned by the connection's event loop.
 */
public final class FrameBatcher extends ChannelOutboundHandlerAdapter {
    /** A longer payload is not copied. */
    static final int PAYLOAD_BYTES_MAX = 2 << 10;

    /** A batch of this size is passed on before the flush, so that flow control counts it. */
    static final int BATCH_BYTES = 4 << 10;

    private static final int INITIAL_BYTES = 256;

    /** An unsent frame's promise and listeners, and its share of the call that they refer to. */
    static final int FRAME_HEAP_BYTES = 512;

    private final Http2HeadersEncoder hpack = new CachingHeadersEncoder();
    private final Http2FrameWriter writer = new Writer();

    /** Null while this handler is not in a pipeline. */
    private @Nullable ChannelHandlerContext ownContext;

    private @Nullable Batch batch;
    private int unsentFrames;

    /** The encoder may have written before this handler was added. */
    private boolean needsFlush = true;

    private record Batch(ByteBuf frames, List<ChannelPromise> promises) {}

    Http2FrameWriter writer() {
        return writer;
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
            ChannelFuture _ =
                    context.write(full.frames)
                            .addListener(result -> complete(full.promises, result.cause()));
        }
    }

    private void complete(List<ChannelPromise> promises, @Nullable Throwable failure) {
        unsentFrames -= promises.size();
        for (int i = 0; i < promises.size(); i++) {
            ChannelPromise promise = promises.get(i);
            if (!promise.isVoid()) {
                boolean _ = failure == null ? promise.trySuccess() : promise.tryFailure(failure);
            }
        }
    }

    /** Writes a frame's header, and returns the buffer, which has room for the payload. */
    private ByteBuf beginFrame(
            ChannelHandlerContext context, int payloadBytes, byte type, int flags, int streamId) {
        if (batch == null) {
            batch = new Batch(context.alloc().directBuffer(INITIAL_BYTES), new ArrayList<>());
        }
        return batch.frames
                .ensureWritable(Http2CodecUtil.FRAME_HEADER_LENGTH + payloadBytes)
                .writeInt(payloadBytes << Byte.SIZE | type)
                .writeByte(flags)
                .writeInt(streamId);
    }

    private ChannelFuture endFrame(ChannelHandlerContext context, ChannelPromise promise) {
        Batch open = Objects.requireNonNull(batch);
        open.promises.add(promise);
        unsentFrames++;
        if (open.frames.writerIndex() >= BATCH_BYTES) {
            writeBatch(context);
        }
        return promise;
    }

    private final class Writer extends DefaultHttp2FrameWriter {
        Writer() {
            super(hpack);
        }

        /** Only the server's constant headers are read-only, and they fit into one frame. */
        @Override
        public ChannelFuture writeHeaders(
                ChannelHandlerContext context,
                int streamId,
                Http2Headers headers,
                int padding,
                boolean last,
                ChannelPromise promise) {
            if (ownContext == null || padding > 0 || !(headers instanceof ReadOnlyHttp2Headers)) {
                return super.writeHeaders(context, streamId, headers, padding, last, promise);
            }
            int flags = Http2Flags.END_HEADERS | (last ? Http2Flags.END_STREAM : 0);
            ByteBuf frames = beginFrame(ownContext, 0, Http2FrameTypes.HEADERS, flags, streamId);
            int start = frames.writerIndex() - Http2CodecUtil.FRAME_HEADER_LENGTH;
            try {
                hpack.encodeHeaders(streamId, headers, frames);
            } catch (Http2Exception | RuntimeException | OutOfMemoryError failure) {
                frames.writerIndex(start);
                return promise.setFailure(failure);
            }
            frames.setMedium(
                    start, frames.writerIndex() - start - Http2CodecUtil.FRAME_HEADER_LENGTH);
            return endFrame(ownContext, promise);
        }

        @Override
        public ChannelFuture writeData(
                ChannelHandlerContext context,
                int streamId,
                ByteBuf data,
                int padding,
                boolean last,
                ChannelPromise promise) {
            if (ownContext == null || padding > 0 || data.readableBytes() > PAYLOAD_BYTES_MAX) {
                return super.writeData(context, streamId, data, padding, last, promise);
            }
            int flags = last ? Http2Flags.END_STREAM : 0;
            try {
                beginFrame(ownContext, data.readableBytes(), Http2FrameTypes.DATA, flags, streamId)
                        .writeBytes(data);
            } catch (OutOfMemoryError failure) {
                return promise.setFailure(failure);
            } finally {
                data.release();
            }
            return endFrame(ownContext, promise);
        }
    }
}
