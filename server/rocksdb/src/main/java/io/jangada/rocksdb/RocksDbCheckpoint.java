package io.jangada.rocksdb;

import io.jangada.kv.engine.Checkpoint;
import io.jangada.kv.engine.EngineException;

import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A directory of hard links to an engine's files, read as one sequence of bytes. */
final class RocksDbCheckpoint implements Checkpoint {

    /** A header, and the file that follows it. The first part has no file. */
    private record Part(ByteBuffer header, @Nullable Path file, long fileBytes) {}

    private final Path directory;
    private final RocksDbOptions options;
    private final Consumer<EngineException> onFailure;
    private final Consumer<RocksDbCheckpoint> onClosed;
    private final TreeMap<Long, Part> partsByOffset = new TreeMap<>();
    private final long size;

    // Guarded by this.
    private boolean verified;
    private boolean closed;

    /**
     * @param onFailure told of an error in the files, which the engine shares
     */
    RocksDbCheckpoint(
            Path directory,
            RocksDbOptions options,
            Consumer<EngineException> onFailure,
            Consumer<RocksDbCheckpoint> onClosed)
            throws IOException {
        this.directory = directory;
        this.options = options;
        this.onFailure = onFailure;
        this.onClosed = onClosed;
        List<Path> files;
        try (Stream<Path> entries = Files.list(directory)) {
            files = entries.sorted().toList();
        }
        partsByOffset.put(
                0L,
                new Part(ByteBuffer.wrap(CheckpointFormat.encodeHeader(files.size())), null, 0));
        long offset = CheckpointFormat.HEADER_BYTES;
        for (Path file : files) {
            var header =
                    new CheckpointFormat.FileHeader(
                            String.valueOf(file.getFileName()), Files.size(file));
            partsByOffset.put(
                    offset,
                    new Part(
                            ByteBuffer.wrap(CheckpointFormat.encode(header)), file, header.size()));
            offset += CheckpointFormat.FILE_HEADER_BYTES + header.size();
        }
        this.size = offset;
    }

    Path directory() {
        return directory;
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public synchronized void read(long offset, ByteBuffer target) {
        Objects.checkFromIndexSize(offset, target.remaining(), size);
        if (closed) {
            throw RocksDbErrors.closed(directory);
        }
        try {
            verifyOnce();
            for (long at = offset; target.hasRemaining(); ) {
                Map.Entry<Long, Part> part = Objects.requireNonNull(partsByOffset.floorEntry(at));
                at += read(part.getValue(), at - part.getKey(), target);
            }
        } catch (EngineException failure) {
            onFailure.accept(failure);
            throw failure;
        }
    }

    private void verifyOnce() {
        if (!verified) {
            try (var copy =
                    NativeDatabase.open(directory, options, NativeDatabase.Mode.READ_ONLY)) {
                copy.db.verifyChecksum();
            } catch (RocksDBException error) {
                throw RocksDbErrors.translate(directory, error);
            }
            verified = true;
        }
    }

    /** Reads at least one byte from either the header or the file, and returns how many. */
    private int read(Part part, long offset, ByteBuffer target) {
        int headerBytes = part.header().capacity();
        if (offset < headerBytes) {
            int length = Math.min(target.remaining(), headerBytes - (int) offset);
            target.put(part.header().slice((int) offset, length));
            return length;
        }
        long position = offset - headerBytes;
        int wanted = (int) Math.min(target.remaining(), part.fileBytes() - position);
        try (FileChannel file = FileChannel.open(Objects.requireNonNull(part.file()))) {
            int length = file.read(target.slice(target.position(), wanted), position);
            if (length < 0) {
                throw EngineException.corruption(
                        part.file() + " is shorter than " + part.fileBytes() + " bytes", null);
            }
            target.position(target.position() + length);
            return length;
        } catch (IOException error) {
            throw RocksDbErrors.translateRead(
                    directory, Objects.requireNonNull(part.file()), error);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        onClosed.accept(this);
    }
}
