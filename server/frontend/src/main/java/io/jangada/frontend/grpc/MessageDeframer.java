package io.jangada.frontend.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.frontend.admission.RequestErrors;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/**
 * Splits the body of a call into gRPC messages, each of which follows a compression flag and a
 * length. It allocates in proportion to the bytes that have arrived, whatever length a client
 * claims.
 */
final class MessageDeframer {
    static final int PREFIX_BYTES = 1 + Integer.BYTES;

    /** Small enough to be an ordinary young object. */
    private static final int CHUNK_BYTES_MAX = 128 << 10;

    /**
     * A chunk is up to this many times what has arrived. Most messages of several frames then take
     * one array, which protobuf parses without a copy.
     */
    private static final long GROWTH = 16;

    private static final byte[] NO_CHUNK = {};

    record Message(ByteString bytes, boolean compressed) {}

    private final int messageBytesMax;

    /** The flag and the length, as far as they have arrived. */
    private long prefix;

    private int prefixBytes;
    private ByteString fullChunks = ByteString.EMPTY;
    private byte[] chunk = NO_CHUNK;
    private int chunkBytes;

    MessageDeframer(int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
    }

    /**
     * Reads {@code data} up to the end of the next message. Returns null if that is incomplete.
     *
     * @throws StatusRuntimeException if the message is too large or has an unknown flag
     */
    @Nullable Message read(ByteBuf data) {
        int length = readLength(data);
        if (length < 0) {
            return null;
        }
        while (fullChunks.size() < length) {
            if (!data.isReadable()) {
                return null;
            }
            readChunk(data, length);
        }
        Message message = new Message(fullChunks, prefix >>> Integer.SIZE == 1);
        reset();
        return message;
    }

    /** Like {@link #read}, up to the end of the prefix. Returns the message's length, or -1. */
    int readLength(ByteBuf data) {
        while (prefixBytes < PREFIX_BYTES) {
            if (!data.isReadable()) {
                return -1;
            }
            prefix = prefix << Byte.SIZE | data.readUnsignedByte();
            prefixBytes++;
        }
        return checkPrefix(prefix >>> Integer.SIZE, prefix & 0xffff_ffffL);
    }

    private int checkPrefix(long flag, long length) {
        if (flag > 1) {
            throw Status.INTERNAL
                    .withDescription("grpc: received unexpected payload format " + flag)
                    .asRuntimeException();
        }
        if (length > messageBytesMax) {
            throw RequestErrors.overReceiveLimit(length, messageBytesMax).asRuntimeException();
        }
        return (int) length;
    }

    /** Chunks grow, so that a message that arrives byte by byte has few of them. */
    private void readChunk(ByteBuf data, int length) {
        if (chunk.length == 0) {
            int received = fullChunks.size();
            int size =
                    (int)
                            Math.min(
                                    GROWTH * Math.max(data.readableBytes(), received),
                                    CHUNK_BYTES_MAX);
            chunk = new byte[Math.min(size, length - received)];
        }
        int bytes = Math.min(data.readableBytes(), chunk.length - chunkBytes);
        data.readBytes(chunk, chunkBytes, bytes);
        chunkBytes += bytes;
        if (chunkBytes == chunk.length) {
            fullChunks = fullChunks.concat(UnsafeByteOperations.unsafeWrap(chunk));
            chunk = NO_CHUNK;
            chunkBytes = 0;
        }
    }

    /** Returns whether a part of a message has arrived. */
    boolean isInsideMessage() {
        return prefixBytes > 0;
    }

    /** Drops what has arrived of the current message. */
    void reset() {
        prefix = 0;
        prefixBytes = 0;
        fullChunks = ByteString.EMPTY;
        chunk = NO_CHUNK;
        chunkBytes = 0;
    }
}
