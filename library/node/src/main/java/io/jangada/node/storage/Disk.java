package io.jangada.node.storage;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The file system interface of the write-ahead log: one flat directory of files. {@link FileDisk}
 * is the real implementation; the simulator has its own.
 *
 * <p>The plain methods are synchronous and are used for recovery and background work. I/O that a
 * running member waits for goes through {@link #submit}. Nothing is durable until it is fsynced:
 * file contents by {@link #force} or an {@link Operation.Write}, directory entries by {@link
 * #forceDirectory}. Several threads may call any method, but no two threads write the same file.
 */
public interface Disk extends AutoCloseable {
    /** Returns the names of all files, sorted. */
    List<String> list() throws IOException;

    /** Whether {@link #list} would name {@code file}. */
    default boolean exists(String file) throws IOException {
        return list().contains(file);
    }

    /** Returns the size of {@code file} in bytes. */
    long size(String file) throws IOException;

    /**
     * Reads from byte offset {@code position} until {@code target} is full or the file ends, and
     * returns the number of bytes read.
     */
    int read(String file, long position, ByteBuffer target) throws IOException;

    /**
     * Like {@link #read}, but reads the storage device instead of the page cache where that is
     * possible.
     */
    default int readUncached(String file, long position, ByteBuffer target) throws IOException {
        return read(file, position, target);
    }

    /**
     * Creates {@code file}, replacing any file of that name, and fills it with {@code bytes} zeros
     * that are really written (not sparse). They are durable only after {@link #force}.
     */
    void create(String file, long bytes) throws IOException;

    /** Writes the remaining {@code bytes} at byte offset {@code position}. Does not fsync. */
    void write(String file, long position, ByteBuffer bytes) throws IOException;

    /** Fsyncs {@code file}: makes its contents and its size durable. */
    void force(String file) throws IOException;

    /** Fsyncs the directory: makes all earlier creations, renames and deletions durable. */
    void forceDirectory() throws IOException;

    /** Atomically renames {@code from} to {@code to}, replacing any file of that name. */
    void rename(String from, String to) throws IOException;

    /** Truncates {@code file} to a size of {@code bytes}. */
    void truncate(String file, long bytes) throws IOException;

    /** Deletes {@code file}. The deletion is durable after {@link #forceDirectory}. */
    void delete(String file) throws IOException;

    /**
     * Free bytes that new files in this directory may use, or {@link Long#MAX_VALUE} if that is
     * unknown. A member uses the value to take a snapshot while one still fits.
     */
    default long usableBytes() {
        return Long.MAX_VALUE;
    }

    /**
     * Locks the directory until {@link #close}.
     *
     * @param owner one line that identifies the lock holder in the error that others get
     * @throws InUse if another owner, in this process or another, holds the lock
     */
    void lock(String owner) throws IOException;

    /**
     * Checks that the lock is still held. Throws if the lock file was replaced or removed, or if a
     * process that ignores file locks has written another owner into it.
     */
    void requireLock() throws IOException;

    /**
     * Starts {@code operation} and calls {@code done} exactly once. {@link FileDisk} calls it on
     * the calling thread before this method returns; a simulator may call it later. The caller must
     * not touch the buffers until then.
     */
    void submit(Operation operation, Completion done);

    /** Closes all files and releases the lock. */
    @Override
    void close() throws IOException;

    /** An I/O operation that a running member waits for. */
    sealed interface Operation {
        /** The name of the file to read or write. */
        String file();

        /** Writes all pieces, then fsyncs the file once. Completes when all of them are durable. */
        record Write(String file, List<Piece> pieces) implements Operation {}

        /** Reads from {@code position} until {@code target} is full or the file ends. */
        record Read(String file, long position, ByteBuffer target) implements Operation {}
    }

    /** Contiguous bytes to write, and their byte offset in the file. */
    record Piece(long position, ByteBuffer bytes) {}

    /** The callback for a finished operation. */
    @FunctionalInterface
    interface Completion {
        /** Called once; {@code failure} is null if the operation succeeded. */
        void done(@Nullable IOException failure);
    }

    /** The device is full, or a quota is used up. */
    final class NoSpace extends IOException {
        private static final long serialVersionUID = 1;

        public NoSpace(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** Another owner holds the directory lock. */
    final class InUse extends IOException {
        private static final long serialVersionUID = 1;

        public InUse(String message) {
            super(message);
        }
    }
}
