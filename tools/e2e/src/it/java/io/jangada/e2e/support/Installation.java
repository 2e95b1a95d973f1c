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
        return new Installation(
                home.resolve("runtime/bin/java"),
                classPathIn(home, "server"),
                List.of("-Djava.library.path=" + lib.resolve("native")),
                List.of(
                        "-XX:+UseCompactObjectHeaders",
                        "-XX:AOTCache=" + lib.resolve("server.aot"),
                        "-XX:ArchiveRelocationMode=0", // The processes then share its pages.
                        "-Xlog:aot*=off",
                        "-Xlog:cds*=off"));
    }

    /** Returns the class path of a module in an unpacked archive. */
    static String classPathIn(Path home, String module) {
        Path lib = home.resolve("lib");
        try {
            return Files.readAllLines(lib.resolve(module + ".classpath")).stream()
                    .map(jar -> lib.resolve(jar).toString())
                    .collect(Collectors.joining(":"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    static String classPathOfJars(Path folder) {
        return folder + "/*:" + folder.resolve("lib") + "/*";
    }

    /** A folder with the server's jar and its {@code lib}, on the JDK of the tests. */
    static Installation ofJars(Path folder) {
        return new Installation(
                Path.of(System.getProperty("java.home"), "bin", "java"),
                classPathOfJars(folder),
                EngineLibrary.options(folder.resolve("lib")),
                List.of());
    }
}
