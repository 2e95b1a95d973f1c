package io.jangada.e2e.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The files from which a test starts the server's processes.
 *
 * @param options the JVM options that these files need
 * @param cacheOptions the JVM options that use the start-up cache, if there is one
 */
record Installation(Path java, String classPath, List<String> options, List<String> cacheOptions) {
    /** An unpacked archive, with its own runtime. */
    static Installation ofArchive(Path home) {
        Path lib = home.resolve("lib");
        try {
            return new Installation(
                    home.resolve("runtime/bin/java"),
                    Files.readAllLines(lib.resolve("server.classpath")).stream()
                            .map(jar -> lib.resolve(jar).toString())
                            .collect(Collectors.joining(":")),
                    List.of("-Djava.library.path=" + lib.resolve("native")),
                    List.of(
                            "-XX:+UseCompactObjectHeaders",
                            "-XX:AOTCache=" + lib.resolve("server.aot"),
                            "-XX:ArchiveRelocationMode=0", // The processes then share its pages.
                            "-Xlog:aot*=off",
                            "-Xlog:cds*=off"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** A folder with the server's jar and its {@code lib}, on the JDK of the tests. */
    static Installation ofJars(Path folder) {
        return new Installation(
                Path.of(System.getProperty("java.home"), "bin", "java"),
                folder + "/*:" + folder.resolve("lib") + "/*",
                EngineLibrary.options(folder.resolve("lib")),
                List.of());
    }
}
