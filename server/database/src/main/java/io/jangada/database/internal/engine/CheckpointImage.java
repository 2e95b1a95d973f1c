package io.jangada.database.internal.engine;

import io.jangada.kv.engine.Checkpoint;
import io.jangada.node.SeekableImage;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Objects;

/** A snapshot that consists of a marker and an engine's checkpoint. */
public final class CheckpointImage implements SeekableImage {
    private static final int PIECE_BYTES = 1 << 19;

    static final int FORMAT = 5;

    /** A record of one byte, the format version, as a logical snapshot would start. */
    public static final Bytes MARKER = Bytes.owned(new byte[] {0, 0, 0, 1, FORMAT});

    private final Checkpoint checkpoint;
    private long position;

    public CheckpointImage(Checkpoint checkpoint) {
        this.checkpoint = checkpoint;
    }

    @Override
    public long size() {
        return MARKER.size() + checkpoint.size();
    }

    @Override
    public Bytes read(long offset, int length) {
        Objects.checkFromIndexSize(offset, length, size());
        ByteBuffer target = ByteBuffer.allocate(length);
        if (offset < MARKER.size()) {
            MARKER.slice((int) offset, (int) Math.min(MARKER.size(), offset + length))
                    .writeTo(target);
        }
        if (target.hasRemaining()) {
            checkpoint.read(offset + target.position() - MARKER.size(), target);
        }
        return Bytes.owned(target.array());
    }

    @Override
    public @Nullable Bytes next() {
        int length = (int) Math.min(PIECE_BYTES, size() - position);
        if (length == 0) {
            return null;
        }
        Bytes piece = read(position, length);
        position += length;
        return piece;
    }

    @Override
    public void close() {
        checkpoint.close();
    }
}
