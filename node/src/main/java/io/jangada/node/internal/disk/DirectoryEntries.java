package io.jangada.node.internal.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** Lists, renames and deletes the files of a real directory, and keeps none of them open. */
public record DirectoryEntries(Path directory) {
    /** The names of the files, sorted. */
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        }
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
