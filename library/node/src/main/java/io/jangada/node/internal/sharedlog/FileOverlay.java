package io.jangada.node.internal.sharedlog;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The logged writes of one file, which a read lays over the file's contents. A read thus writes
 * nothing, so it neither needs free space nor waits for a checkpoint.
 *
 * @param extents in the order of the writes
 */
record FileOverlay(List<RedoRecord.Extent> extents) {
    static final FileOverlay EMPTY = new FileOverlay(List.of());

    private static final byte[] ZEROS = new byte[4096];

    static FileOverlay of(String file, List<RedoRecord> records) {
        if (records.isEmpty()) {
            return EMPTY;
        }
        return new FileOverlay(
                records.stream()
                        .filter(record -> record.file().equals(file))
                        .flatMap(record -> record.extents().stream())
                        .filter(extent -> extent.length() > 0)
                        .toList());
    }

    /** The size that the file has at least. */
    long size() {
        long size = 0;
        for (RedoRecord.Extent extent : extents) {
            size = Math.max(size, extent.end());
        }
        return size;
    }

    /**
     * Completes a read from offset {@code position} of the file, which began at index {@code start}
     * of {@code target}. Returns the number of bytes read.
     */
    int apply(long position, ByteBuffer target, int start) {
        int read = target.position() - start;
        int count = Math.clamp(size() - position, read, target.limit() - start);
        ByteBuffer window = target.slice(start, count);
        zero(window, read, count);
        for (RedoRecord.Extent extent : extents) {
            long from = extent.position() - position;
            long tail = from + extent.length() - extent.tail().limit();
            copy(extent.head(), window, from);
            zero(window, from + extent.head().limit(), tail);
            copy(extent.tail(), window, tail);
        }
        target.position(start + count);
        return count;
    }

    /** Copies the part of {@code source} that falls into the window if it begins at {@code at}. */
    private static void copy(ByteBuffer source, ByteBuffer window, long at) {
        long from = Math.max(at, 0);
        long to = Math.min(at + source.limit(), window.limit());
        if (from < to) {
            window.put((int) from, source, (int) (from - at), (int) (to - from));
        }
    }

    private static void zero(ByteBuffer window, long from, long to) {
        long end = Math.min(to, window.limit());
        for (long at = Math.max(from, 0); at < end; at += ZEROS.length) {
            window.put((int) at, ZEROS, 0, (int) Math.min(ZEROS.length, end - at));
        }
    }
}
