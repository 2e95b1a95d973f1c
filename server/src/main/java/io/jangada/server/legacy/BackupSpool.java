package io.jangada.server.legacy;

import io.jangada.backup.BackupStream;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.state.BackupPolicy;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Copies backups to temporary files, so that a slow client holds disk space instead of a snapshot
 * on the heap. A file loses its name as soon as it is open, so the operating system frees it
 * however the process ends. Thread-safe; all methods block.
 *
 * @param freeBytes supplies the free space of the directory's file system
 */
public record BackupSpool(Path directory, LongSupplier freeBytes) {
    /** The name that each file has for an instant. */
    static final String FILE = "backup.spool";

    /** A spool leaves this much free for the write-ahead log: four segments. */
    static final long LOG_RESERVE_BYTES = 256L << 20;

    /**
     * The free space is checked, and the file is fsynced, after this many bytes. The fsync keeps
     * the write-ahead log from queueing behind the write-back of a whole backup.
     */
    static final int STEP_BYTES = 16 << 20;

    BackupSpool(Path directory) {
        this(directory, directory.toFile()::getUsableSpace);
    }

    /**
     * Copies all of {@code source} to a file.
     *
     * @return the copy, which the caller must close; null as soon as {@code abandoned} is true
     * @throws IOException if the file cannot be written, or would not leave room for the
     *     write-ahead log and for a snapshot of its own size
     */
    public @Nullable SpooledBackup write(BackupStream source, BooleanSupplier abandoned)
            throws IOException {
        long bytes = source.remainingBytes();
        checkSpace(bytes, bytes);
        FileChannel file = createUnlinked(directory.resolve(FILE));
        boolean complete = false;
        try {
            long unsyncedBytes = 0;
            for (Bytes blob = source.next(); blob != null; blob = source.next()) {
                if (abandoned.getAsBoolean()) {
                    return null;
                }
                for (ByteBuffer rest = blob.buffer(); rest.hasRemaining(); ) {
                    unsyncedBytes += file.write(rest);
                }
                if (unsyncedBytes >= STEP_BYTES) {
                    unsyncedBytes = 0;
                    file.force(false);
                    checkSpace(source.remainingBytes(), bytes);
                }
            }
            complete = true;
            return new SpooledBackup(file, bytes);
        } finally {
            if (!complete) {
                file.close();
            }
        }
    }

    private void checkSpace(long unwrittenBytes, long backupBytes) throws IOException {
        long needed = unwrittenBytes + backupBytes + LOG_RESERVE_BYTES;
        long free = freeBytes.getAsLong();
        if (free < needed) {
            throw new IOException(
                    "%s has %d bytes free, and spooling needs %d"
                            .formatted(directory, free, needed));
        }
    }

    /** Synchronized, because all files have the same name. A crash can leave only that one. */
    private static synchronized FileChannel createUnlinked(Path file) throws IOException {
        Files.deleteIfExists(file);
        return FileChannel.open(
                file,
                Set.of(
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE), // On Unix this unlinks it at once.
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /** A backup in a temporary file, which closing frees. Used by one thread at a time. */
    public final class SpooledBackup implements BackupStream, BackupPolicy, AutoCloseable {
        private final FileChannel file;

        /** The size of the file without its hash. */
        private final long bytes;

        private long offset;

        private SpooledBackup(FileChannel file, long bytes) {
            this.file = file;
            this.bytes = bytes;
        }

        /**
         * Whether the disk has filled up so far that the write-ahead log needs this file's space.
         */
        @Override
        public BooleanSupplier track() {
            return () -> freeBytes.getAsLong() < LOG_RESERVE_BYTES / 2;
        }

        @Override
        public EtcdError error() {
            return EtcdError.SNAPSHOT_DISK_FULL;
        }

        @Override
        public String reason() {
            return "the disk is almost full";
        }

        @Override
        public long remainingBytes() {
            return Math.max(0, bytes - offset);
        }

        /**
         * @throws UncheckedIOException if the file cannot be read
         */
        @Override
        public @Nullable Bytes next() {
            if (offset > bytes) {
                return null;
            }
            ByteBuffer blob =
                    ByteBuffer.allocate(
                            offset == bytes
                                    ? HASH_BYTES
                                    : (int) Math.min(BLOB_BYTES, bytes - offset));
            try {
                while (blob.hasRemaining()) {
                    if (file.read(blob, offset + blob.position()) < 0) {
                        throw new EOFException("the spooled backup is truncated");
                    }
                }
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
            offset += blob.capacity();
            return Bytes.owned(blob.array());
        }

        @Override
        public void close() {
            try {
                file.close();
            } catch (IOException unclosed) {
                // The descriptor is released all the same, and nothing needs the contents.
                System.getLogger(BackupSpool.class.getName())
                        .log(System.Logger.Level.DEBUG, unclosed.toString());
            }
        }
    }
}
