package io.jangada.testing.server;

import io.jangada.database.Commands;
import io.jangada.database.DurableDatabase;
import io.jangada.kv.Key;
import io.jangada.kv.Put;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.rocksdb.RocksDbDirectory;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;

/** Damages the storage engine in a data directory. */
public final class StoreFiles {
    private StoreFiles() {}

    /** The largest table file of the active engine, which holds values. */
    public static Path largestTable(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve("member/store"))) {
            return files.filter(file -> data.relativize(file).toString().matches(".*engine-.*sst"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }

    /** Flips a byte in the middle of the largest table, and returns the name of that file. */
    public static String corruptValues(Path data) throws IOException {
        Path table = largestTable(data);
        flipMiddle(table);
        return table.getFileName().toString();
    }

    /** Flips a byte in every table of a member, which may be running and replacing its files. */
    public static void corruptAllTables(Path data) throws IOException {
        for (File engine : list(data.resolve("member/store").toFile(), "engine-.*")) {
            for (File table : list(engine, ".*[.]sst")) {
                try {
                    flipMiddle(table.toPath());
                } catch (NoSuchFileException _) {
                    // A compaction has replaced it.
                }
            }
        }
    }

    /** Deletes the manifest of a stopped member's engine, which then cannot be opened. */
    public static void deleteManifest(Path data) throws IOException {
        for (File engine : list(data.resolve("member/store").toFile(), "engine-.*")) {
            for (File manifest : list(engine, "MANIFEST-.*")) {
                Files.delete(manifest.toPath());
            }
        }
    }

    /**
     * Overwrites the start of each finished table of keys. The member may be running. Idempotent.
     */
    public static void corruptKeys(Path data) throws IOException {
        for (File engine : list(data.resolve("member/store").toFile(), "engine-.*")) {
            for (File table : list(engine, ".*[.]sst")) {
                try {
                    // The property "rocksdb.column.family.name" follows a file's data.
                    if (Files.readString(table.toPath(), StandardCharsets.ISO_8859_1)
                            .contains("namekeys")) {
                        Files.write(table.toPath(), new byte[8], StandardOpenOption.WRITE);
                    }
                } catch (NoSuchFileException _) {
                    // A compaction has replaced it.
                }
            }
        }
    }

    /** Flips a bit of {@code text} in each table of a stopped member that has it. */
    public static void corruptText(Path data, String text) throws IOException {
        for (File engine : list(data.resolve("member/store").toFile(), "engine-.*")) {
            for (File table : list(engine, ".*[.]sst")) {
                byte[] bytes = Files.readAllBytes(table.toPath());
                int offset = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
                if (offset >= 0) {
                    bytes[offset] ^= 1;
                    Files.write(table.toPath(), bytes);
                }
            }
        }
    }

    private static File[] list(File directory, String pattern) {
        File[] files = directory.listFiles((_, name) -> name.matches(pattern));
        return files == null ? new File[0] : files;
    }

    private static void flipMiddle(Path table) throws IOException {
        try (FileChannel file =
                FileChannel.open(table, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long middle = file.size() / 2;
            ByteBuffer old = ByteBuffer.allocate(1);
            if (file.read(old, middle) == 1) {
                file.write(ByteBuffer.wrap(new byte[] {(byte) ~old.get(0)}), middle);
            }
        }
    }

    /** Deletes {@code member/store} with all its contents. */
    public static void delete(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve("member/store"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Writes a key into a stopped member's store alone, with valid checksums and no log entry. */
    public static void putBehindTheLog(Path data, String key, String value) {
        try (DurableDatabase database =
                new DurableDatabase(
                        RocksDbDirectory.of(data.resolve("member/store"), 32 << 20), 1 << 20)) {
            Position position = database.open();
            Put put = Put.of(Key.of(key), Value.of(value));
            Result _ = database.apply(position.index(), Commands.encode(put, Long.MAX_VALUE));
            database.commit(position);
            database.store().writeCommits();
            Objects.requireNonNull(database.store().engine()).flush().join();
        }
    }
}
