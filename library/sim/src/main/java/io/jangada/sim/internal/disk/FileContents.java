package io.jangada.sim.internal.disk;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The bytes of a file, as copy-on-write sectors that several files can share. A sector is never
 * modified, only replaced, so making a file durable copies references and no bytes. The bytes of
 * the last sector beyond the end of the file are zero.
 */
final class FileContents {
    static final int SECTOR_BYTES = 512;

    private static final byte[] ZEROS = new byte[SECTOR_BYTES];

    private byte[][] sectors;
    private int length;

    private FileContents(byte[][] sectors, int length) {
        this.sectors = sectors;
        this.length = length;
    }

    static FileContents zeros(int length) {
        byte[][] sectors = new byte[sectorCount(length)][];
        Arrays.fill(sectors, ZEROS);
        return new FileContents(sectors, length);
    }

    static int sectorCount(int bytes) {
        return (bytes + SECTOR_BYTES - 1) / SECTOR_BYTES;
    }

    FileContents copy() {
        return new FileContents(sectors.clone(), length);
    }

    int length() {
        return length;
    }

    /** Truncates the file, or extends it with zeros. */
    void resize(int bytes) {
        int before = sectors.length;
        if (sectorCount(bytes) != before) {
            sectors = Arrays.copyOf(sectors, sectorCount(bytes));
            Arrays.fill(sectors, Math.min(before, sectors.length), sectors.length, ZEROS);
        }
        int last = bytes % SECTOR_BYTES;
        if (bytes < length && last > 0) {
            sectors[sectors.length - 1] =
                    Arrays.copyOf(Arrays.copyOf(sectors[sectors.length - 1], last), SECTOR_BYTES);
        }
        length = bytes;
    }

    /** Writes all of {@code source}, which must fit within the current length. */
    void write(int position, ByteBuffer source) {
        int at = position;
        while (source.hasRemaining()) {
            int start = at % SECTOR_BYTES;
            int count = Math.min(SECTOR_BYTES - start, source.remaining());
            byte[] sector =
                    count == SECTOR_BYTES
                            ? new byte[SECTOR_BYTES]
                            : sectors[at / SECTOR_BYTES].clone();
            source.get(sector, start, count);
            sectors[at / SECTOR_BYTES] = sector;
            at += count;
        }
    }

    void read(int from, int to, ByteBuffer target) {
        for (int at = from; at < to; ) {
            int start = at % SECTOR_BYTES;
            int count = Math.min(SECTOR_BYTES - start, to - at);
            target.put(sectors[at / SECTOR_BYTES], start, count);
            at += count;
        }
    }

    byte[] read(int from, int to) {
        byte[] bytes = new byte[to - from];
        read(from, to, ByteBuffer.wrap(bytes));
        return bytes;
    }

    /** Copies one sector from {@code other}, up to the end of the shorter file. */
    void copySector(FileContents other, int sector) {
        if (other.length == length) {
            sectors[sector] = other.sectors[sector];
        } else if (sector < other.sectors.length) {
            putSector(sector, other.sectors[sector], other.length);
        }
    }

    /** Replaces one sector with {@code bytes}, except at file offsets from {@code end} on. */
    void putSector(int sector, byte[] bytes, int end) {
        int count = Math.min(SECTOR_BYTES, Math.min(end, length) - sector * SECTOR_BYTES);
        if (count == SECTOR_BYTES) {
            sectors[sector] = bytes;
        } else if (count > 0) {
            byte[] merged = sectors[sector].clone();
            System.arraycopy(bytes, 0, merged, 0, count);
            sectors[sector] = merged;
        }
    }

    /**
     * Returns whether a sector differs from that of {@code other}, which counts as zeros beyond its
     * end.
     */
    boolean differs(FileContents other, int sector) {
        byte[] theirs = sector < other.sectors.length ? other.sectors[sector] : ZEROS;
        int count = Math.min(SECTOR_BYTES, length - sector * SECTOR_BYTES);
        return count > 0 && !Arrays.equals(sectors[sector], 0, count, theirs, 0, count);
    }
}
