package io.jangada.node.internal.snapshot;

import io.jangada.node.storage.Disk;
import io.jangada.raft.Bytes;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The temporary copy of an image that is not seekable. It need not survive a crash: recovery
 * deletes every file that is named like a snapshot and is none.
 */
final class ExportFile {
    private static final String NAME = "snapshot-export";

    /** Without fsyncs on the way, the log's fsyncs could wait behind gigabytes of dirty pages. */
    private static final long BYTES_PER_FSYNC = 8 << 20;

    private final Disk disk;
    private long size;
    private long syncedSize;

    ExportFile(Disk disk) {
        this.disk = disk;
    }

    void create() throws IOException {
        disk.create(NAME, 0);
    }

    void append(Bytes piece) throws IOException {
        disk.write(NAME, size, piece.buffer());
        size += piece.size();
        if (size - syncedSize >= BYTES_PER_FSYNC) {
            disk.force(NAME);
            syncedSize = size;
        }
    }

    long size() {
        return size;
    }

    Bytes read(long offset, int length) throws IOException {
        ByteBuffer target = ByteBuffer.allocate(length);
        if (disk.read(NAME, offset, target) < length) {
            throw new IOException(NAME + ": the file ends before offset " + (offset + length));
        }
        return Bytes.owned(target.array());
    }

    void delete() throws IOException {
        if (disk.list().contains(NAME)) {
            disk.delete(NAME);
        }
    }
}
