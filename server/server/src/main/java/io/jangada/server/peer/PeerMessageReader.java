package io.jangada.server.peer;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * Splits a stream into gRPC's messages: a compression flag, a length and the bytes. The array that
 * a batch is read into becomes the entries' payloads.
 */
final class PeerMessageReader {
    static final int PREFIX_BYTES = 1 + Integer.BYTES;
    private static final byte[] EMPTY = {};

    private final int messageBytesMax;

    /** The flag and the length, as far as they have arrived. */
    private long prefix;

    private int prefixBytes;
    private byte[] message = EMPTY;
    private int messageBytes;

    PeerMessageReader(int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
    }

    /**
     * Reads {@code data} up to the end of the next message. Returns null if that is incomplete.
     *
     * @param trustLength whether to allocate for the announced length, and not only for the bytes
     *     that have arrived
     * @throws StatusRuntimeException if the message is too large or compressed
     */
    byte @Nullable [] read(ByteBuf data, boolean trustLength) {
        for (; prefixBytes < PREFIX_BYTES; prefixBytes++) {
            if (!data.isReadable()) {
                return null;
            }
            prefix = prefix << Byte.SIZE | data.readUnsignedByte();
        }
        if (prefix > messageBytesMax) {
            throw describeInvalidPrefix().asRuntimeException();
        }
        int length = (int) prefix;
        int arrived = messageBytes + Math.min(data.readableBytes(), length - messageBytes);
        if (arrived > message.length) {
            message =
                    Arrays.copyOf(
                            message, trustLength ? length : (int) Math.min(length, 2L * arrived));
        }
        data.readBytes(message, messageBytes, arrived - messageBytes);
        messageBytes = arrived;
        if (arrived < length) {
            return null;
        }
        byte[] complete = message;
        prefix = 0;
        prefixBytes = 0;
        message = EMPTY;
        messageBytes = 0;
        return complete;
    }

    private Status describeInvalidPrefix() {
        return prefix >>> Integer.SIZE != 0
                ? Status.INTERNAL.withDescription("peers do not compress messages")
                : Status.RESOURCE_EXHAUSTED.withDescription(
                        "a message has %s bytes, and the limit is %s"
                                .formatted(prefix, messageBytesMax));
    }

    boolean isInsideMessage() {
        return prefixBytes > 0;
    }
}
