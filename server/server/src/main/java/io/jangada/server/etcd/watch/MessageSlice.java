package io.jangada.server.etcd.watch;

import com.google.protobuf.ByteString;

import io.jangada.frontend.streaming.MessageBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import java.util.function.Consumer;

/**
 * The next bytes of a gRPC message that is larger than a batch.
 *
 * @param messages 1 for the last slice, and otherwise 0
 * @param bytes the size of the message for the last slice, and otherwise 0
 */
record MessageSlice(ByteString data, int messages, int bytes) implements MessageBatch {
    @Override
    public int encodedBytes() {
        return data.size();
    }

    @Override
    public ByteBuf encode(ByteBufAllocator allocator) {
        ByteBuf copy = allocator.directBuffer(data.size());
        data.copyTo(copy.nioBuffer(0, data.size()));
        return copy.writerIndex(data.size());
    }

    @Override
    public void forEachMessage(Consumer<Object> send) {
        throw new IllegalStateException("a slice is for gRPC clients only");
    }
}
