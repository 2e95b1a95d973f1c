package io.jangada.e2e.support;

import org.rocksdb.util.Environment;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;

/**
 * RocksDB's native library as a file, as the launcher provides it. Each member would otherwise
 * unpack its own copy into /tmp, and leave it there when it is killed.
 */
final class EngineLibrary {
    /** The JVM option with which a member finds the library. */
    static final String OPTION = "-Djava.library.path=" + unpack();

    private EngineLibrary() {}

    private static Path unpack() {
        String name = Environment.getJniLibraryFileName("rocksdb");
        try (InputStream library = Environment.class.getResourceAsStream("/" + name)) {
            Path folder =
                    Files.createDirectories(Path.of("target", "members-native").toAbsolutePath());
            // The members of another test JVM may have the old file mapped.
            Path copy = Files.createTempFile(folder, name, ".new");
            Files.copy(Objects.requireNonNull(library), copy, StandardCopyOption.REPLACE_EXISTING);
            Files.move(copy, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            return folder;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
