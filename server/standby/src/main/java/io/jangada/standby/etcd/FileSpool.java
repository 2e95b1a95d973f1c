package io.jangada.standby.etcd;

import io.jangada.raft.Bytes;
import io.jangada.standby.source.Spool;
import io.jangada.standby.source.StandbyException;
import io.jangada.transport.internal.text.ExceptionMessages;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** Keeps each chunk in a temporary file of its own, so that reading it frees its space. */
final class FileSpool implements Spool {
    private static final System.Logger LOG = System.getLogger(FileSpool.class.getName());
    private static final long BYTES_MAX = 1L << 30;

    /** This much is allowed on a disk that is nearly full, so that large revisions still pass. */
    private static final long BYTES_MIN = 32 << 20;

    private final Path directory;
    private final Queue<Path> files = new ArrayDeque<>();
    private long bytes;

    FileSpool(Path directory) {
        this.directory = directory;
    }

    @Override
    public boolean hasRoom() {
        return bytes < BYTES_MIN
                || (bytes < BYTES_MAX
                        && directory.toFile().getUsableSpace() > SnapshotDownload.RESERVE_BYTES);
    }

    @Override
    public void add(Bytes chunk) {
        try {
            Path file = Files.createTempFile(Files.createDirectories(directory), "events-", "");
            files.add(file);
            Files.write(file, chunk.toArray());
            bytes += chunk.size();
        } catch (IOException failure) {
            throw explain(failure);
        }
    }

    @Override
    public @Nullable Bytes poll() {
        Path file = files.peek();
        if (file == null) {
            return null;
        }
        try {
            Bytes chunk = Bytes.owned(Files.readAllBytes(file));
            Files.delete(file);
            files.remove();
            bytes -= chunk.size();
            return chunk;
        } catch (IOException failure) {
            throw explain(failure);
        }
    }

    private StandbyException explain(IOException failure) {
        return StandbyException.failed(
                "cannot keep the source's events in %s: %s"
                        .formatted(directory, ExceptionMessages.describe(failure)));
    }

    @Override
    public long bytes() {
        return bytes;
    }

    /** Does not wait for the deletion of what may be thousands of files. */
    @Override
    public void close() {
        List<Path> left = List.copyOf(files);
        files.clear();
        bytes = 0;
        if (!left.isEmpty()) {
            Thread.ofVirtual().name("jangada-source").start(() -> left.forEach(FileSpool::delete));
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException kept) {
            LOG.log(
                    Level.WARNING,
                    "cannot delete " + file + ": " + ExceptionMessages.describe(kept));
        }
    }
}
