package io.jangada.tls;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A file of certificates, keys or revocation lists, and the setting that names it.
 *
 * @param setting begins every error about the file, such as {@code --key-file}; may be empty
 */
public record TlsFile(String setting, Path path) {
    @FunctionalInterface
    public interface Reader<T> {
        T read(Path file) throws IOException;
    }

    static TlsFile of(Path path) {
        return new TlsFile("", path);
    }

    /** Runs {@code reader} on the file, and names the setting in its error. */
    public <T> T read(Reader<T> reader) throws IOException {
        try {
            return reader.read(path);
        } catch (IOException unusable) {
            throw setting.isEmpty() ? unusable : new IOException(prefix() + unusable.getMessage());
        }
    }

    /** Returns an error whose message continues the file's name with {@code problem}. */
    public IOException error(String problem) {
        return new IOException(this + " " + problem);
    }

    private String prefix() {
        return setting.isEmpty() ? "" : setting + ": ";
    }

    @Override
    public String toString() {
        return prefix() + path;
    }
}
