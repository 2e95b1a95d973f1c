package io.jangada.frontend.streaming;

import com.google.protobuf.ByteString;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The next bytes of a gRPC stream, which its service has encoded and framed itself, and sends in
 * the place of a protobuf object. They leave in one write. A message may span several batches.
 *
 * @param encodedBytes the size of all parts
 * @param messages the number of messages that end in this batch
 * @param bytes the size of those messages, without their framing
 */
public record MessageBatch(List<ByteString> parts, int encodedBytes, int messages, int bytes) {
    /** Returns a copy that a socket can send as it is. The caller releases it. */
    public ByteBuf encode(ByteBufAllocator allocator) {
        ByteBuf copy = allocator.directBuffer(encodedBytes);
        ByteBuffer target = copy.nioBuffer(0, encodedBytes);
        parts.forEach(part -> part.copyTo(target));
        return copy.writerIndex(encodedBytes);
    }
}
