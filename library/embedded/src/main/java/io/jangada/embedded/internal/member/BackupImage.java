package io.jangada.embedded.internal.member;

import io.jangada.node.Image;
import io.jangada.node.Seed;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Reads the state machine's snapshot through a {@link BlockingCall}, and reports its failures. It
 * fails once the state is too large for a restore.
 */
final class BackupImage implements Image {
    /** Small chunks are read together, because each call changes threads twice. */
    private static final int BATCH_BYTES = 64 << 10;

    private final Image image;
    private final BlockingCall call;
    private final Consumer<Throwable> onFailure;
    private final ArrayDeque<Bytes> chunks = new ArrayDeque<>();
    private boolean more = true;
    private long stateBytes;

    BackupImage(Image image, BlockingCall call, Consumer<Throwable> onFailure) {
        this.image = image;
        this.call = call;
        this.onFailure = onFailure;
    }

    @Override
    public @Nullable Bytes next() {
        if (chunks.isEmpty() && more) {
            more = call.callMachine("Image.next or SnapshotWriter.writeTo", this::readBatch);
        }
        Bytes chunk = chunks.poll();
        stateBytes += chunk == null ? 0 : chunk.size();
        if (stateBytes > Seed.STATE_BYTES_MAX) {
            String cause = "the state is larger than the 64 GiB that a restore takes";
            throw new UncheckedIOException(cause, new IOException(cause));
        }
        return chunk;
    }

    /** Returns false at the end of the snapshot. */
    private boolean readBatch() {
        try {
            long bytes = 0;
            while (bytes < BATCH_BYTES) {
                Bytes chunk = image.next();
                if (chunk == null) {
                    return false;
                }
                chunks.add(chunk);
                bytes += Math.max(1, chunk.size());
            }
            return true;
        } catch (Throwable thrown) {
            onFailure.accept(thrown);
            throw new UncheckedIOException(thrown.toString(), new IOException(thrown));
        }
    }

    /** A failure to close does not spoil the backup. */
    @Override
    public void close() {
        call.cleanUp(
                "Image.close",
                () -> {
                    try {
                        image.close();
                    } catch (Throwable thrown) {
                        onFailure.accept(thrown);
                    }
                });
    }
}
