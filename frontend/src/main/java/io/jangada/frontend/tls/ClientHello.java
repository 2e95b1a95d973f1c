package io.jangada.frontend.tls;

import io.netty.buffer.ByteBuf;

/**
 * Finds the end of a connection's first handshake message, which may span several TLS records (RFC
 * 8446, 5.1). The TLS engine validates it afterwards.
 */
final class ClientHello {
    /** More input is needed. */
    static final int INCOMPLETE = -1;

    /** The input is no handshake message, or one beyond the limits. */
    static final int INVALID = 0;

    static final int HANDSHAKE_RECORD = 22;
    static final int RECORDS_MAX = 128;

    /** The JDK's limit for a handshake message. */
    static final int MESSAGE_BYTES_MAX = 32 << 10;

    private static final int LENGTH_OFFSET = 3;
    private static final int RECORD_HEADER_BYTES = 5;
    private static final int RECORD_BYTES_MAX = 16 << 10;

    /** One byte for the type, and three for the length. */
    private static final int MESSAGE_HEADER_BYTES = 4;

    private ClientHello() {}

    /**
     * Returns the length of the records that hold the hello, {@link #INCOMPLETE} or {@link
     * #INVALID}. It does not consume the input.
     */
    static int length(ByteBuf input) {
        ByteBuf rest = input.slice();
        int received = 0;
        int header = 0;
        for (int records = 0; records < RECORDS_MAX; records++) {
            if (rest.isReadable() && rest.getByte(rest.readerIndex()) != HANDSHAKE_RECORD) {
                return INVALID;
            }
            if (!rest.isReadable(RECORD_HEADER_BYTES)) {
                return INCOMPLETE;
            }
            int recordBytes = rest.skipBytes(LENGTH_OFFSET).readUnsignedShort();
            if (recordBytes == 0 || recordBytes > RECORD_BYTES_MAX) {
                return INVALID;
            }
            if (!rest.isReadable(recordBytes)) {
                return INCOMPLETE;
            }
            for (int i = 0; i < recordBytes && received + i < MESSAGE_HEADER_BYTES; i++) {
                header = header << Byte.SIZE | rest.getUnsignedByte(rest.readerIndex() + i);
            }
            rest.skipBytes(recordBytes);
            received += recordBytes;
            if (received >= MESSAGE_HEADER_BYTES) {
                int messageBytes = header & 0xff_ffff;
                if (messageBytes > MESSAGE_BYTES_MAX) {
                    return INVALID;
                }
                if (received >= MESSAGE_HEADER_BYTES + messageBytes) {
                    return rest.readerIndex();
                }
            }
        }
        return INVALID;
    }
}
