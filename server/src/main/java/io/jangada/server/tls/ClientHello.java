package io.jangada.server.tls;

import static io.netty.handler.ssl.ApplicationProtocolNames.HTTP_1_1;
import static io.netty.handler.ssl.ApplicationProtocolNames.HTTP_2;

import io.netty.buffer.ByteBuf;

import java.nio.charset.StandardCharsets;

/**
 * Looks at a connection's first TLS record (RFC 8446, 4.1.2) without consuming it. The TLS engine
 * validates it afterwards.
 */
final class ClientHello {
    private static final int HANDSHAKE_RECORD = 22;
    private static final int LENGTH_OFFSET = 3;
    private static final int HEADER_BYTES = 5;
    private static final int RECORD_BYTES_MAX = 16 << 10;

    /** The message's type and length, the version and the random. */
    private static final int FIXED_BYTES = 1 + 3 + 2 + 32;

    private static final int ALPN_EXTENSION = 16;

    private ClientHello() {}

    /** Whether the input, which is not empty, ends inside a handshake record of a valid length. */
    static boolean isIncomplete(ByteBuf input) {
        if (input.getByte(input.readerIndex()) != HANDSHAKE_RECORD) {
            return false;
        }
        if (input.readableBytes() < HEADER_BYTES) {
            return true;
        }
        int length = input.getUnsignedShort(input.readerIndex() + LENGTH_OFFSET);
        return length <= RECORD_BYTES_MAX && input.readableBytes() < HEADER_BYTES + length;
    }

    /**
     * Whether the client offers HTTP/2 without HTTP/1.1, as gRPC does. It is false for a hello that
     * is cut short or continues in another record.
     */
    static boolean isFromGrpc(ByteBuf input) {
        try {
            ByteBuf hello =
                    readVector(input.slice().skipBytes(LENGTH_OFFSET)).skipBytes(FIXED_BYTES);
            hello.skipBytes(hello.readUnsignedByte()); // session id
            hello.skipBytes(hello.readUnsignedShort()); // cipher suites
            hello.skipBytes(hello.readUnsignedByte()); // compression methods
            ByteBuf extensions = readVector(hello);
            while (extensions.isReadable()) {
                int type = extensions.readUnsignedShort();
                ByteBuf content = readVector(extensions);
                if (type == ALPN_EXTENSION) {
                    return hasHttp2WithoutHttp1(readVector(content));
                }
            }
            return false;
        } catch (IndexOutOfBoundsException cutShort) {
            return false;
        }
    }

    private static boolean hasHttp2WithoutHttp1(ByteBuf names) {
        boolean http2 = false;
        while (names.isReadable()) {
            String name =
                    names.readSlice(names.readUnsignedByte()).toString(StandardCharsets.US_ASCII);
            if (name.equals(HTTP_1_1)) {
                return false;
            }
            http2 |= name.equals(HTTP_2);
        }
        return http2;
    }

    private static ByteBuf readVector(ByteBuf input) {
        return input.readSlice(input.readUnsignedShort());
    }
}
