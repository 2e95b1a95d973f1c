package io.jangada.node.internal.disk;

import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;

/**
 * A sliding read buffer over a file, of 1 MiB or the size of the largest record. An unreadable
 * block reads as zeros, which fail every checksum, and is remembered; the blocks around it are
 * still read (R14).
 */
public final class FileWindow {
    private static final int READ_BYTES = 1 << 20;

    /** The number of bytes of the file that the window covers. */
    public final int limit;

    private final Disk disk;
    private final String file;
    private final int readBytes;
    private final boolean uncached;
    private final BitSet unreadable = new BitSet();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private int start;
    private long bytesRead;
    private int holeStart;
    private int holeEnd;

    /** Covers the first {@code bytesMax} bytes of the file, or all of it if it is shorter. */
    public FileWindow(Disk disk, String file, int bytesMax) throws IOException {
        this(disk, file, bytesMax, READ_BYTES, false);
    }

    private FileWindow(Disk disk, String file, int bytesMax, int readBytes, boolean uncached)
            throws IOException {
        this.disk = disk;
        this.file = file;
        this.readBytes = readBytes;
        this.uncached = uncached;
        this.limit = (int) Math.min(bytesMax, disk.size(file));
    }

    /**
     * Covers the whole file, and reads at least {@code readBytes} at a time, with {@link
     * Disk#readUncached} if {@code uncached}. Returns null if the file cannot be opened.
     */
    public static @Nullable FileWindow tryOpen(
            Disk disk, String file, int readBytes, boolean uncached) {
        try {
            return new FileWindow(disk, file, Integer.MAX_VALUE, readBytes, uncached);
        } catch (IOException unreadable) {
            return null;
        }
    }

    /** Takes the bytes between two offsets for zeros, and never reads them. */
    public FileWindow withHole(int from, int to) {
        holeStart = from;
        holeEnd = to;
        return this;
    }

    public long bytesRead() {
        return bytesRead;
    }

    /**
     * Returns the position in {@link #bytes} of the {@code length} bytes at file offset {@code
     * offset}. May slide the window, which invalidates earlier positions.
     */
    public int seek(int offset, int length) {
        if (offset < start || offset + length > start + buffer.limit()) {
            int ahead = offset < holeStart ? Math.min(readBytes, holeStart - offset) : readBytes;
            load(offset, Math.min(Math.max(length, ahead), limit - offset));
        }
        return offset - start;
    }

    /** Returns the end of the hole if {@code offset} lies in it, and otherwise {@code offset}. */
    public int skipHole(int offset) {
        return offset >= holeStart && offset < holeEnd ? holeEnd : offset;
    }

    public ByteBuffer bytes() {
        return buffer;
    }

    /** A view of these bytes of the file, which is valid until the window slides. */
    public ByteBuffer slice(int offset, int length) {
        int at = seek(offset, length);
        return buffer.slice(at, length);
    }

    private void load(int offset, int length) {
        if (length > buffer.capacity()) {
            buffer = ByteBuffer.allocate(length);
        }
        start = offset;
        bytesRead += length;
        buffer.clear().limit(length);
        int end = offset + length;
        int zerosFrom = Math.clamp(holeStart, offset, end);
        int zerosTo = Math.clamp(holeEnd, zerosFrom, end);
        Arrays.fill(buffer.array(), zerosFrom - offset, zerosTo - offset, (byte) 0);
        readOrZero(offset, zerosFrom - offset);
        readOrZero(zerosTo, end - zerosTo);
    }

    private void readOrZero(int offset, int length) {
        if (length > 0 && !read(offset, length)) {
            int end;
            for (int at = offset; at < offset + length; at = end) {
                end = Math.min(offset + length, (at / FileLayout.BLOCK + 1) * FileLayout.BLOCK);
                if (!read(at, end - at)) {
                    unreadable.set(at / FileLayout.BLOCK);
                    buffer.put(at - start, new byte[end - at]);
                }
            }
        }
    }

    private boolean read(int offset, int length) {
        try {
            ByteBuffer part = buffer.slice(offset - start, length);
            int count =
                    uncached
                            ? disk.readUncached(file, offset, part)
                            : disk.read(file, offset, part);
            return count == length;
        } catch (IOException unread) {
            return false;
        }
    }

    /**
     * The offset of the first unreadable block from {@code offset} on; negative if there is none.
     */
    public int nextUnreadable(int offset) {
        int block = unreadable.nextSetBit(offset / FileLayout.BLOCK);
        return block < 0 ? -1 : block * FileLayout.BLOCK;
    }
}
