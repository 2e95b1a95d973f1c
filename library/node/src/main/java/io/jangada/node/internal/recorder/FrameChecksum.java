package io.jangada.node.internal.recorder;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Computes the checksums of the flight recorder's frames. Not thread-safe. */
final class FrameChecksum {
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer where = ByteBuffer.allocate(16);

    /**
     * Returns the checksum of the frame that has this payload and starts at this offset in its
     * half. It consumes the payload.
     */
    int of(long sequence, int offsetInHalf, ByteBuffer payload) {
        where.clear().putLong(sequence).putInt(offsetInHalf).putInt(payload.remaining());
        crc.reset();
        crc.update(where.flip());
        crc.update(payload);
        return (int) crc.getValue();
    }
}
