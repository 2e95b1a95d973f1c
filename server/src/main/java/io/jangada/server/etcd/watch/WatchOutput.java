package io.jangada.server.etcd.watch;

import io.grpc.ServerCall;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.server.metrics.GrpcMetricsInterceptor;
import io.jangada.server.streaming.StreamedMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/** What a watch stream hands to its transport in one write. */
sealed interface WatchOutput extends GrpcMetricsInterceptor.MessageBatch
        permits WatchResponseBatch, WatchOutput.Slice, WatchOutput.Streamed {

    /**
     * Returns the bytes for a gRPC client in a direct buffer, which a socket can send without a
     * copy. The caller releases it.
     */
    ByteBuf encode(ByteBufAllocator allocator);

    /** Sends each response as its own message, for a JSON client. */
    void sendMessages(ServerCall<?, WatchResponse> call);

    /**
     * The next bytes of a gRPC message that is larger than a batch.
     *
     * @param messages 1 for the last slice, and otherwise 0
     * @param bytes the size of the message for the last slice, and otherwise 0
     */
    @SuppressWarnings("ArrayRecordComponent") // Never modified or compared.
    record Slice(byte[] data, int messages, int bytes) implements WatchOutput {
        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            return allocator.directBuffer(data.length).writeBytes(data);
        }

        @Override
        public void sendMessages(ServerCall<?, WatchResponse> call) {
            throw new IllegalStateException("a slice is for gRPC clients only");
        }
    }

    /** A large response that the JSON gateway writes piece by piece. */
    record Streamed(StreamedMessage message) implements WatchOutput {
        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            throw new IllegalStateException("a gRPC client receives a large response in slices");
        }

        @Override
        public void sendMessages(ServerCall<?, WatchResponse> call) {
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
