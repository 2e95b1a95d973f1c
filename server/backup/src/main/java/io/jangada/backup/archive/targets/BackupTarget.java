package io.jangada.backup.archive.targets;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Consumer;

/**
 * Where a continuous backup is kept: immutable files under names such as {@code a/b/c.log}. Every
 * call may block, and several threads may call at once. {@code toString} gives the location as the
 * user wrote it, without a trailing slash.
 */
public interface BackupTarget extends AutoCloseable {
    /** Writes a file's bytes, once. */
    interface Contents {
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * Stores a file of exactly {@code bytes} durably. It becomes visible only when it is complete,
     * and not at all if {@code contents} throws.
     */
    void write(String name, long bytes, Contents contents) throws IOException;

    /** The heap that {@link #write} holds for a file of this size. */
    long writeBufferBytes(long bytes);

    /**
     * @throws java.nio.file.NoSuchFileException if the file does not exist
     * @throws DamagedFileException if its ciphertext is corrupt, also from the stream
     * @throws MissingKeyException if it needs another key
     */
    InputStream read(String name) throws IOException;

    /**
     * Passes the last part of the name of each file and folder directly in {@code folder}, in any
     * order. A folder that does not exist is empty.
     *
     * @param folder empty for the top, and otherwise with a trailing slash
     */
    void list(String folder, Consumer<String> visitor) throws IOException;

    /** Deletes a file, if it exists. A folder ends with its last file. */
    void delete(String name) throws IOException;

    /** Frees what the writes of killed members have left behind. */
    void discardAbandonedWrites() throws IOException;

    @Override
    default void close() {}
}
