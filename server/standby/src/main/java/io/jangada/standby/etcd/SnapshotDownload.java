package io.jangada.standby.etcd;

import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.api.etcdserverpb.SnapshotResponse;
import io.jangada.backup.etcdfile.EtcdSnapshotFile;
import io.jangada.kv.auth.AuthStore;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A snapshot of the source in a temporary file, which {@link #close} deletes. Thread-safe. */
final class SnapshotDownload implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SnapshotDownload.class.getName());

    /** A member measures its store before the first response. */
    private static final long SILENCE_MINUTES_MAX = 5;

    /** The space that a download leaves to the log and the store. */
    static final long RESERVE_BYTES = 256 << 20;

    private final Path directory;
    private @Nullable Path file;
    private @Nullable EtcdSnapshotFile contents;
    private @Nullable Image image;
    private boolean closed;

    SnapshotDownload(Path directory) {
        this.directory = directory;
    }

    synchronized void fetch(SourceChannel channel)
            throws IOException, StatusException, InterruptedException, TimeoutException {
        requireOpen();
        file = Files.createTempFile(Files.createDirectories(directory), "snapshot-", ".db");
        BlockingClientCall<SnapshotRequest, SnapshotResponse> call =
                channel.stream(
                        MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
        try (OutputStream out = Files.newOutputStream(file)) {
            SnapshotResponse response = call.read(SILENCE_MINUTES_MAX, TimeUnit.MINUTES);
            requireRoomFor(response == null ? 0 : response.getRemainingBytes());
            for (; response != null; response = call.read(SILENCE_MINUTES_MAX, TimeUnit.MINUTES)) {
                response.getBlob().writeTo(out);
            }
        } finally {
            call.cancel("the download has ended", null);
        }
    }

    private void requireRoomFor(long bytes) throws IOException {
        long usable = Files.getFileStore(directory).getUsableSpace();
        if (bytes > usable - RESERVE_BYTES) {
            throw new IOException(
                    "its snapshot has %d bytes, and %s has room for %d"
                            .formatted(bytes, directory, Math.max(0, usable - RESERVE_BYTES)));
        }
    }

    synchronized AuthStore.State readAuth() throws IOException {
        return EtcdSnapshotFile.readAuth(Objects.requireNonNull(file));
    }

    /** Verifies the file, and sorts its keys for {@link #next}. */
    synchronized void open() throws IOException {
        requireOpen();
        contents =
                EtcdSnapshotFile.read(
                        Objects.requireNonNull(file),
                        EtcdSnapshotFile.HashCheck.REQUIRED,
                        directory,
                        _ -> {});
        contents.warnings()
                .forEach(warning -> LOG.log(Level.WARNING, "the source's snapshot: " + warning));
        image = contents.openSnapshot(_ -> {});
    }

    synchronized Bytes next() throws IOException {
        requireOpen();
        return Objects.requireNonNullElse(Objects.requireNonNull(image).next(), Bytes.EMPTY);
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the download was abandoned");
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        try (var _ = contents;
                var _ = image) {
            if (file != null) {
                Files.deleteIfExists(file);
            }
        } catch (IOException kept) {
            LOG.log(Level.WARNING, "cannot delete " + file, kept);
        }
    }
}
