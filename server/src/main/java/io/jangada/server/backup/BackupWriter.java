package io.jangada.server.backup;

import io.jangada.node.Image;
import io.jangada.raft.Bytes;
import io.jangada.raft.Check;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.zip.CRC32C;

/**
 * Produces the bytes of a backup in Jangada's format on demand, and holds only one piece of the
 * snapshot in memory.
 */
public final class BackupWriter implements BackupStream {
    private final BackupStream file;
    private final Parts parts;

    /** The caller closes {@code snapshot}, whose size must be the one in {@code header}. */
    public BackupWriter(BackupHeader header, Image snapshot) {
        this.parts = new Parts(header, snapshot);
        this.file = new HashingStream(parts, BackupLayout.hashOffset(header.snapshotBytes()));
    }

    @Override
    public int currentRecordBytes() {
        return parts.piece.capacity();
    }

    @Override
    public long remainingBytes() {
        return file.remainingBytes();
    }

    @Override
    public @Nullable Bytes next() {
        return file.next();
    }

    /** The parts of the file before its hash. */
    private static final class Parts implements Iterator<ByteBuffer> {
        private final BackupHeader header;
        private final Image snapshot;
        private final CRC32C snapshotCrc = new CRC32C();

        private ByteBuffer piece = ByteBuffer.allocate(0);
        private CRC32C chunkCrc = BackupLayout.newChunkCrc(0);
        private long chunkNumber;
        private int bytesInChunk;
        private long snapshotBytesLeft;
        private boolean headerWritten;
        private boolean endWritten;

        Parts(BackupHeader header, Image snapshot) {
            this.header = header;
            this.snapshot = snapshot;
            this.snapshotBytesLeft = header.snapshotBytes();
        }

        @Override
        public boolean hasNext() {
            return !endWritten;
        }

        @Override
        public ByteBuffer next() {
            if (!headerWritten) {
                headerWritten = true;
                return header.encode();
            }
            if (bytesInChunk > 0
                    && (bytesInChunk == BackupLayout.CHUNK_BYTES || snapshotBytesLeft == 0)) {
                int crc = (int) chunkCrc.getValue();
                chunkCrc = BackupLayout.newChunkCrc(++chunkNumber);
                bytesInChunk = 0;
                return ByteBuffer.allocate(Integer.BYTES).putInt(crc).flip();
            }
            return snapshotBytesLeft > 0 ? nextContents() : endMarkerAndPadding();
        }

        private ByteBuffer endMarkerAndPadding() {
            endWritten = true;
            Check.that(
                    snapshot.next() == null, "the snapshot is longer than the backup header says");
            long bytes =
                    BackupLayout.hashOffset(header.snapshotBytes())
                            - BackupLayout.endOffset(header.snapshotBytes());
            return ByteBuffer.allocate((int) bytes)
                    .put(BackupLayout.endMarker((int) snapshotCrc.getValue()))
                    .clear();
        }

        private ByteBuffer nextContents() {
            if (!piece.hasRemaining()) {
                Bytes next = snapshot.next();
                if (next == null) {
                    throw new IllegalStateException(
                            "the snapshot is shorter than the backup header says");
                }
                piece = next.buffer();
            }
            int room = (int) Math.min(BackupLayout.CHUNK_BYTES - bytesInChunk, snapshotBytesLeft);
            int bytes = Math.min(piece.remaining(), room);
            ByteBuffer contents = piece.slice(piece.position(), bytes);
            piece.position(piece.position() + bytes);
            chunkCrc.update(contents.duplicate());
            snapshotCrc.update(contents.duplicate());
            bytesInChunk += bytes;
            snapshotBytesLeft -= bytes;
            return contents;
        }
    }
}
