package io.jangada.frontend.streaming;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import java.util.function.Consumer;

/**
 * Consecutive responses of a stream that are sent in one write. A service sends it in the place of
 * a protobuf object.
 */
public interface MessageBatch {
    /** Returns the number of messages that end in this batch. */
    int messages();

    /** Returns the total size of those messages, without their framing. */
    int bytes();

    /** Returns how many bytes {@link #encode} writes. */
    int encodedBytes();

    /**
     * Returns the bytes for a gRPC client in a direct buffer, which a socket can send without a
     * copy. The caller releases it.
     */
    ByteBuf encode(ByteBufAllocator allocator);

    /** Passes each response as its own message, for a JSON client. */
    void forEachMessage(Consumer<Object> send);
}
