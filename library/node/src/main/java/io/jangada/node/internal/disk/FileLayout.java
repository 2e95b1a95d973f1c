package io.jangada.node.internal.disk;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** Constants and helpers of the segment file format: alignment, file names and checksum mixing. */
public final class FileLayout {
    /**
     * Record batches start at multiples of this, so that no write touches a block that was already
     * fsynced.
     */
    public static final int BLOCK = 4096;

    /** Identifier batches start at multiples of this, the unit that a disk writes atomically. */
    public static final int SECTOR = 512;

    public static final int VERSION = 1;

    public static final String DISCARDED_PREFIX = "cut-";

    private static final String PREFIX = "segment-";
    private static final Pattern SEGMENT = Pattern.compile(PREFIX + "[0-9a-f]{16}");

    private FileLayout() {}

    public static String segmentFile(long number) {
        return PREFIX + HexFormat.of().toHexDigits(number);
    }

    /** The number of a segment file, or null for any other file. */
    public static @Nullable Long segmentNumber(String file) {
        if (!SEGMENT.matcher(file).matches()) {
            return null;
        }
        return Long.parseUnsignedLong(file.substring(PREFIX.length()), 16);
    }

    public static int align(int bytes, int unit) {
        return (bytes + unit - 1) & -unit;
    }

    /**
     * Salts a checksum so that it is valid only for this incarnation, segment and offset. A
     * misdirected write, or a payload that contains a copy of log records, therefore never passes
     * as a record.
     */
    public static int saltedCrc(int crc, long incarnation, long number, int offset) {
        return crc ^ mix(mix(incarnation) ^ number) ^ mix(offset);
    }

    /** The value that the next record stores to chain itself to this one. */
    public static int chain(int headerCrc, int payloadCrc) {
        return mix(((long) headerCrc << 32) | (payloadCrc & 0xffffffffL));
    }

    private static int mix(long value) {
        long bits = (value ^ (value >>> 33)) * 0xff51afd7ed558ccdL;
        bits = (bits ^ (bits >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return (int) (bits ^ (bits >>> 32));
    }

    /** CRC32C of {@code length} bytes at {@code at}. */
    public static int crc(ByteBuffer bytes, int at, int length) {
        return crc(new CRC32C(), bytes.hasArray() ? bytes : bytes.duplicate(), at, length);
    }

    /**
     * The same without allocating, for a buffer that no other thread uses. It resets {@code crc}.
     */
    public static int crc(CRC32C crc, ByteBuffer bytes, int at, int length) {
        int limit = bytes.limit();
        Objects.checkFromIndexSize(at, length, limit);
        crc.reset();
        if (bytes.hasArray()) {
            crc.update(bytes.array(), bytes.arrayOffset() + at, length);
        } else {
            int position = bytes.position();
            crc.update(bytes.limit(at + length).position(at));
            bytes.limit(limit).position(position);
        }
        return (int) crc.getValue();
    }
}
