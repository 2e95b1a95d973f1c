package io.jangada.server;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Damages the storage engine in a data directory. */
public final class StoreFiles {
    private StoreFiles() {}

    /** The largest table file of the active engine, which holds values. */
    public static Path largestTable(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve("store"))) {
            return files.filter(file -> data.relativize(file).toString().matches(".*engine-.*sst"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }

    /** Flips a byte in the middle of the largest table, and returns the name of that file. */
    public static String corruptValues(Path data) throws IOException {
        Path table = largestTable(data);
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
            file.seek(file.length() / 2);
            int old = file.read();
            file.seek(file.length() / 2);
            file.write(~old);
        }
        return table.getFileName().toString();
    }

    /** Deletes {@code store} with all its contents. */
    public static void delete(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve("store"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
