package io.jangada.node.internal.disk;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Lists, renames and deletes the files of a real directory, and keeps none of them open. */
public record DirectoryEntries(Path directory) {
    /** The names of the files, sorted. */
    public List<String> list() throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (Files.isRegularFile(file)) {
                    names.add(String.valueOf(file.getFileName()));
                }
            }
        } catch (DirectoryIteratorException unreadable) {
            throw unreadable.getCause();
        }
        Collections.sort(names);
        return Collections.unmodifiableList(names);
    }

    /** Whether {@link #list} would name {@code file}. It lists them only when in doubt. */
    public boolean exists(String file) throws IOException {
        Path path = directory.resolve(file);
        return Files.isRegularFile(path) || (!Files.notExists(path) && list().contains(file));
    }

    public void rename(String from, String to) throws IOException {
        try {
            Files.move(
                    directory.resolve(from),
                    directory.resolve(to),
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException failure) {
            throw DiskErrors.classify(failure);
        }
    }

    public void delete(String file) throws IOException {
        try {
            Files.delete(directory.resolve(file));
        } catch (IOException failure) {
            throw DiskErrors.classify(failure); // A copy-on-write file system needs room to delete.
        }
    }
}
