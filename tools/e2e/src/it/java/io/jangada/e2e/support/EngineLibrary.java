package io.jangada.e2e.support;

import org.rocksdb.util.Environment;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * RocksDB's native library as a file, as the launcher provides it. Each member would otherwise
 * unpack its own copy into /tmp, and leave it there when it is killed.
 */
final class EngineLibrary {
    private static final Map<Path, Path> FOLDERS_BY_JAR = new ConcurrentHashMap<>();

    private EngineLibrary() {}

    /**
     * Returns the JVM options with which a member finds the library of the RocksDB among the jars
     * in {@code lib}. Each release has a version of its own, or none.
     */
    static List<String> options(Path lib) {
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, "rocksdbjni-*.jar")) {
            List<String> options = new ArrayList<>();
            for (Path jar : jars) {
                options.add(
                        "-Djava.library.path="
                                + FOLDERS_BY_JAR.computeIfAbsent(jar, EngineLibrary::unpack));
            }
            return options;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static Path unpack(Path jar) {
        String name = Environment.getJniLibraryFileName("rocksdb");
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            Path folder =
                    Files.createDirectories(
                            Path.of("target", "members-native")
                                    .resolve(jar.getFileName())
                                    .toAbsolutePath());
            // The members of another test JVM may have the old file mapped.
            Path copy = Files.createTempFile(folder, name, ".new");
            Files.copy(entries.getPath(name), copy, StandardCopyOption.REPLACE_EXISTING);
            Files.move(copy, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            return folder;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
