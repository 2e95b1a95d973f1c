package io.jangada.frontend.http.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;

/**
 * What one of Netty's decoders keeps between two reads of the socket. It is moved to the heap,
 * because a single byte would otherwise keep a direct buffer of up to 64 KiB. Owned by the
 * connection's event loop.
 */
public final class UndecodedInput implements ByteToMessageDecoder.Cumulator {
    private final ChannelHandlerContext context;
    private final ByteToMessageDecoder decoder;
    private ByteBuf kept = Unpooled.EMPTY_BUFFER;

    public UndecodedInput(ChannelHandlerContext context, ByteToMessageDecoder decoder) {
        this.context = context;
        this.decoder = decoder;
        decoder.setCumulator(this);
    }

    /** Returns whether the decoder has left the pipeline. */
    public boolean isRemoved() {
        return context.isRemoved();
    }

    /** Offers the input to its decoder again, and returns the memory that the rest takes. */
    public int decodeAndCompact() {
        if (!context.isRemoved()) {
            try {
                decoder.channelRead(context, Unpooled.EMPTY_BUFFER);
            } catch (Exception malformed) {
                context.fireExceptionCaught(malformed);
            }
        }
        if (context.isRemoved() || kept.refCnt() == 0) {
            kept = Unpooled.EMPTY_BUFFER;
        }
        return kept.capacity();
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Buffers with the same content are equal.
    public ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf earlier, ByteBuf arrived) {
        if (arrived.isReadable()) {
            return ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, earlier, arrived);
        }
        arrived.release();
        if (earlier != kept) {
            int bytes = earlier.readableBytes();
            kept =
                    bytes == 0
                            ? Unpooled.EMPTY_BUFFER
                            : Unpooled.buffer(bytes, bytes).writeBytes(earlier);
            earlier.release();
        }
        return kept;
    }
}
