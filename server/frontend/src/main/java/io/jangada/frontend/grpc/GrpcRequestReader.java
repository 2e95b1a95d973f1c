package io.jangada.frontend.grpc;

import static io.jangada.frontend.encoding.MessageEncoder.GRPC_PREFIX_BYTES;
import static io.jangada.frontend.grpc.RequestParser.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;

import io.grpc.Decompressor;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.call.RequestReader;
import io.jangada.frontend.http.RequestBody;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/**
 * Reads gRPC's messages, each of which follows a compression flag and a length. It reserves that
 * length before it keeps a byte of the message.
 */
final class GrpcRequestReader extends RequestReader<ByteString> {
    /** Small enough to be an ordinary young object. Protobuf parses one chunk without a copy. */
    private static final int CHUNK_BYTES_MAX = 128 << 10;

    private final GrpcCall call;

    /** The flag and the length, as far as they have arrived. */
    private long prefix;

    private int prefixBytes;
    private boolean complete;
    private ByteString fullChunks = ByteString.EMPTY;
    private byte @Nullable [] chunk;
    private int chunkBytes;

    GrpcRequestReader(GrpcCall call, RequestBody body) {
        super(call, body);
        this.call = call;
    }

    @Override
    protected @Nullable ByteString read(ByteBuf data) {
        if (complete) {
            throw internal("the client sent a second request to a method that takes one");
        }
        if (prefixBytes < GRPC_PREFIX_BYTES && !tryReadPrefix(data)) {
            return null;
        }
        int length = (int) prefix;
        while (fullChunks.size() < length) {
            if (!data.isReadable()) {
                return null;
            }
            readChunk(data, length);
        }
        complete = true;
        return fullChunks;
    }

    /** Returns whether the prefix is complete, and the memory for its message is reserved. */
    private boolean tryReadPrefix(ByteBuf data) {
        for (; prefixBytes < GRPC_PREFIX_BYTES; prefixBytes++) {
            if (!data.isReadable()) {
                return false;
            }
            prefix = prefix << Byte.SIZE | data.readUnsignedByte();
        }
        long flag = prefix >>> Integer.SIZE;
        long length = prefix & 0xffff_ffffL;
        int lengthMax = call.parser.messageBytesMax;
        if (flag > 1) {
            throw internal("grpc: received unexpected payload format " + flag);
        } else if (length > lengthMax) {
            throw RequestErrors.overReceiveLimit(length, lengthMax).asRuntimeException();
        }
        memory.slot().countRequest((int) length);
        return reserveUpload((int) length);
    }

    private void readChunk(ByteBuf data, int length) {
        if (chunk == null) {
            // A stream would keep the wider window for its later requests.
            if (singleRequest && fullChunks.isEmpty()) {
                body.expect(length);
            }
            chunk = new byte[Math.min(CHUNK_BYTES_MAX, length - fullChunks.size())];
            chunkBytes = 0;
        }
        int bytes = Math.min(data.readableBytes(), chunk.length - chunkBytes);
        data.readBytes(chunk, chunkBytes, bytes);
        chunkBytes += bytes;
        if (chunkBytes == chunk.length) {
            fullChunks = fullChunks.concat(UnsafeByteOperations.unsafeWrap(chunk));
            chunk = null;
        }
    }

    @Override
    protected @Nullable ByteString readEnd(boolean last) {
        if (prefixBytes > 0) {
            throw internal("the request ended in the middle of a message");
        }
        return null;
    }

    @Override
    protected boolean awaitsInput() {
        return singleRequest || prefixBytes > 0;
    }

    @Override
    protected void dropUpload() {
        prefix = 0;
        prefixBytes = 0;
        complete = false;
        fullChunks = ByteString.EMPTY;
        chunk = null;
    }

    @Override
    protected Cost measure(ByteString request) {
        return call.parser.measure(request, decompressor(), elementsMax());
    }

    @Override
    protected Message parse(ByteString request, Cost measured, long elementsAffordable) {
        if (measured.elements() > elementsAffordable) {
            throw reportShortage();
        }
        return call.parser.parse(request, decompressor());
    }

    private @Nullable Decompressor decompressor() {
        boolean compressed = prefix >>> Integer.SIZE == 1;
        if (compressed && call.decompressor == null) {
            throw internal("grpc: compressed flag set with identity or empty encoding");
        }
        return compressed ? call.decompressor : null;
    }
}
