package io.jangada.server.etcd.watch;

import io.grpc.ServerCall;
import io.jangada.server.streaming.MessageBatch;
import io.jangada.server.streaming.StreamedMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/** What a watch stream hands to its transport in one write. */
sealed interface WatchOutput extends MessageBatch
        permits WatchResponseBatch, WatchOutput.Slice, WatchOutput.Streamed {

    /**
     * The next bytes of a gRPC message that is larger than a batch.
     *
     * @param messages 1 for the last slice, and otherwise 0
     * @param bytes the size of the message for the last slice, and otherwise 0
     */
    @SuppressWarnings("ArrayRecordComponent") // Never modified or compared.
    record Slice(byte[] data, int messages, int bytes) implements WatchOutput {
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

    /** A large response that the JSON gateway writes piece by piece. */
    record Streamed(StreamedMessage message) implements WatchOutput {
        @Override
        public int encodedBytes() {
            return message.bytes();
        }

        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            throw new IllegalStateException("a gRPC client receives a large response in slices");
        }

        @Override
        public void sendMessages(ServerCall<?, Object> call) {
            message.sendTo(call);
        }

        @Override
        public int messages() {
            return 1;
        }

        @Override
        public int bytes() {
            return message.bytes();
        }
    }
}
