package io.jangada.backup.archive.targets;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/**
 * Encrypts the files of another target, under the same names. A target without keys needs it too,
 * or else an encrypted file would look damaged.
 */
public record EncryptingTarget(BackupTarget storage, BackupKeys keys) implements BackupTarget {
    @Override
    public void write(String name, long bytes, Contents contents) throws IOException {
        BackupCipher cipher = keys.primary();
        if (cipher == null) {
            storage.write(name, bytes, contents);
        } else {
            storage.write(name, cipher.encryptedBytes(bytes), out -> cipher.encrypt(contents, out));
        }
    }

    @Override
    public long writeBufferBytes(long bytes) {
        BackupCipher cipher = keys.primary();
        return cipher == null
                ? storage.writeBufferBytes(bytes)
                : storage.writeBufferBytes(cipher.encryptedBytes(bytes))
                        + BackupCipher.WRITE_BUFFER_BYTES;
    }

    @Override
    public InputStream read(String name) throws IOException {
        return keys.decrypt(storage.read(name), storage + "/" + name);
    }

    @Override
    public void list(String folder, Consumer<String> visitor) throws IOException {
        storage.list(folder, visitor);
    }

    @Override
    public void delete(String name) throws IOException {
        storage.delete(name);
    }

    @Override
    public void discardAbandonedWrites() throws IOException {
        storage.discardAbandonedWrites();
    }

    @Override
    public void close() {
        storage.close();
    }

    @Override
    public String toString() {
        return storage.toString();
    }
}
