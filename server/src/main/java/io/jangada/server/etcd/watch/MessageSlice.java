package io.jangada.server.etcd.watch;

import io.grpc.ServerCall;
import io.jangada.server.streaming.MessageBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * The next bytes of a gRPC message that is larger than a batch.
 *
 * @param messages 1 for the last slice, and otherwise 0
 * @param bytes the size of the message for the last slice, and otherwise 0
 */
@SuppressWarnings("ArrayRecordComponent") // Never modified or compared.
record MessageSlice(byte[] data, int messages, int bytes) implements MessageBatch {
    @Override
    public int encodedBytes() {
        return data.length;
    }

    @Override
    public ByteBuf encode(ByteBufAllocator allocator) {
        return allocator.directBuffer(data.length).writeBytes(data);
    }

    @Override
    public void sendMessages(ServerCall<?, Object> call) {
        throw new IllegalStateException("a slice is for gRPC clients only");
    }
}
