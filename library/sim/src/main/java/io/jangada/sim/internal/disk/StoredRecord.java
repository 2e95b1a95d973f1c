package io.jangada.sim.internal.disk;

import io.jangada.sim.chance.Choice;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A record of the write-ahead log on a simulated disk, found with the simulator's own code so that
 * damage can be aimed at it.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 *
 * @param bytes the size of its header, its payload and the payload's checksum
 * @param ordinal its position among all records of the log, from 1
 * @param durableOrdinal the last ordinal that was fsynced before this record was written
 */
public record StoredRecord(
        String file,
        int offset,
        int bytes,
        int type,
        long index,
        long term,
        long ordinal,
        long durableOrdinal) {
    /** The unit in which the log is written, and in which it treats read errors. */
    public static final int BLOCK_BYTES = 4096;

    /** The start of the name of each file of the log. */
    public static final String SEGMENT_PREFIX = "segment-";

    private static final int MAGIC = 0x4a4e4752;
    private static final int HEADER_BYTES = 64;
    private static final int CHECKSUM_OFFSET = 60;
    private static final int NO_OP = 1;
    private static final int CONFIGURATION = 3;

    /** Returns the records whose headers are intact, including truncated and superseded ones. */
    public static List<StoredRecord> readAll(SimDisk disk) {
        List<StoredRecord> records = new ArrayList<>();
        for (String file : disk.files()) {
            if (file.startsWith(SEGMENT_PREFIX)) {
                ByteBuffer bytes = ByteBuffer.wrap(disk.contents(file));
                for (int at = 0; at + HEADER_BYTES <= bytes.limit(); at += 8) {
                    if (bytes.getInt(at) == MAGIC && hasValidChecksum(file, bytes, at)) {
                        records.add(decode(file, at, bytes.slice(at, HEADER_BYTES)));
                    }
                }
            }
        }
        return records;
    }

    private static StoredRecord decode(String file, int offset, ByteBuffer header) {
        long durableOrdinal = header.getLong(40);
        return new StoredRecord(
                file,
                offset,
                HEADER_BYTES + header.getInt(56) + Integer.BYTES,
                header.get(5),
                header.getLong(24),
                header.getLong(32),
                durableOrdinal + 1 + Short.toUnsignedInt(header.getShort(6)),
                durableOrdinal);
    }

    /** The checksum is salted with the disk's incarnation, the segment's number and the offset. */
    private static boolean hasValidChecksum(String file, ByteBuffer bytes, int at) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(at, CHECKSUM_OFFSET));
        long number = Long.parseUnsignedLong(file.substring(SEGMENT_PREFIX.length()), 16);
        int salt = mix(mix(bytes.getLong(at + 16)) ^ number) ^ mix(at);
        return bytes.getInt(at + CHECKSUM_OFFSET) == ((int) crc.getValue() ^ salt);
    }

    private static int mix(long value) {
        long bits = (value ^ (value >>> 33)) * 0xff51afd7ed558ccdL;
        bits = (bits ^ (bits >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return (int) (bits ^ (bits >>> 32));
    }

    /** Whether this record holds a log entry. */
    public boolean isEntry() {
        return type >= NO_OP && type <= CONFIGURATION;
    }

    /** Whether this record holds a configuration entry. */
    public boolean isConfiguration() {
        return type == CONFIGURATION;
    }

    /** Returns the offset of the block in which this record starts. */
    public int firstBlock() {
        return offset - offset % BLOCK_BYTES;
    }

    /** Whether some of {@code other} is in the block in which this record starts. */
    public boolean hasInFirstBlock(StoredRecord other) {
        return other.file.equals(file)
                && other.offset < firstBlock() + BLOCK_BYTES
                && other.offset + other.bytes > firstBlock();
    }

    /** Flips one bit of this record or zeroes all of it, and leaves its neighbours intact. */
    public void damage(SimDisk disk, Choice choice) {
        if (choice.happens(0.7)) {
            disk.flip(file, offset + choice.below(bytes), choice.below(8));
        } else {
            disk.zero(file, offset, bytes);
        }
    }
}
