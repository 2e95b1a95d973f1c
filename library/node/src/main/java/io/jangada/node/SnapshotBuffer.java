package io.jangada.node;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;

/**
 * The chunks of one snapshot, which are all added and then all removed. If it has a directory, it
 * keeps only the first {@value #HEAP_BYTES_MAX} bytes on the heap. Not thread-safe.
 *
 * <p>The file with the rest is unlinked once it is open, so a killed process leaves nothing behind.
 */
final class SnapshotBuffer implements AutoCloseable {
    static final int HEAP_BYTES_MAX = 4 << 20;

    private final @Nullable Path directory;
    private final ArrayDeque<Bytes> heap = new ArrayDeque<>();
    private @Nullable FileChannel file;
    private long fileReadOffset;
    private long size;

    SnapshotBuffer(@Nullable Path directory) {
        this.directory = directory;
    }

    /** Returns the number of bytes that are not removed yet. */
    long size() {
        return size;
    }

    /** Adds a chunk that is not empty. */
    void add(Bytes chunk) {
        size += chunk.size();
        if (directory == null || size <= HEAP_BYTES_MAX) {
            heap.add(chunk);
            return;
        }
        try {
            if (file == null) {
                Path path = Files.createTempFile(directory, "jangada-snapshot-", ".tmp");
                file = FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE);
            }
            for (ByteBuffer rest = chunk.buffer(); rest.hasRemaining(); ) {
                file.write(rest);
            }
        } catch (IOException failure) {
            throw failed(failure);
        }
    }

    /** Removes the next chunk, or returns null at the end. */
    @Nullable Bytes poll() {
        Bytes chunk = heap.isEmpty() && file != null && size > 0 ? read(file) : heap.poll();
        size -= chunk == null ? 0 : chunk.size();
        return chunk;
    }

    private Bytes read(FileChannel from) {
        byte[] chunk = new byte[(int) Math.min(size, SnapshotOutputStream.CHUNK_BYTES_MAX)];
        try {
            for (ByteBuffer rest = ByteBuffer.wrap(chunk); rest.hasRemaining(); ) {
                if (from.read(rest, fileReadOffset + rest.position()) < 0) {
                    throw new EOFException("the file is truncated");
                }
            }
        } catch (IOException failure) {
            throw failed(failure);
        }
        fileReadOffset += chunk.length;
        return Bytes.owned(chunk);
    }

    @Override
    public void close() {
        heap.clear();
        size = 0;
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException failure) {
            throw failed(failure);
        }
    }

    private UncheckedIOException failed(IOException cause) {
        return new UncheckedIOException(
                "cannot buffer a snapshot in %s; make room there, or override snapshotBufferDirectory: %s"
                        .formatted(directory, cause),
                cause);
    }
}
