package io.jangada.server.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The server of the previous release, built from this repository's history. Its jars are kept under
 * the root's {@code target}, so a clone builds them once.
 */
final class PreviousRelease {
    private static final String VERSION = "0.4.0";
    private static final String COMMIT = "fb7e8d82a4036cdaa0525f030342b286383110da";

    /** Names a built checkout of the release, to use instead of building one. */
    private static final String PROPERTY = "jangada.previousRelease";

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final String JAR = "server-" + VERSION + ".jar";
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(15);

    /** The directory with the server's jar and its {@code lib} directory. */
    private final Path jars;

    private PreviousRelease(Path jars) {
        assertThat(jars.resolve(JAR)).as("the server of Jangada %s", VERSION).isRegularFile();
        this.jars = jars;
    }

    /** Returns the release, and builds it first if this clone has not done so yet. */
    static PreviousRelease get() throws IOException {
        String checkout = System.getProperty(PROPERTY);
        if (checkout != null) {
            return new PreviousRelease(Path.of(checkout, "server", "target").toAbsolutePath());
        }
        Path cache = ROOT.resolve("target").resolve("release-" + COMMIT);
        if (!Files.isDirectory(cache)) {
            build(cache);
        }
        return new PreviousRelease(cache);
    }

    /** Returns the command that runs {@code jangada ARGUMENTS} of this release. */
    List<String> command(String... arguments) {
        String classPath = jars.resolve(JAR) + ":" + jars.resolve("lib") + "/*";
        return JangadaCommand.main(classPath, List.of(), arguments);
    }

    /**
     * The cache appears in one rename, so an interrupted build is never taken for a finished one.
     */
    private static void build(Path cache) throws IOException {
        Path work =
                Files.createTempDirectory(Files.createDirectories(cache.getParent()), "release");
        try {
            Path sources = Files.createDirectory(work.resolve("sources"));
            String archive = work.resolve("sources.tar").toString();
            run(
                    work,
                    "cannot read Jangada %s (commit %s) from this repository's history; fetch it with `git fetch --unshallow`, or name a built checkout with -D%s=DIR"
                            .formatted(VERSION, COMMIT, PROPERTY),
                    List.of("git", "-C", ROOT.toString(), "archive", "--output", archive, COMMIT));
            run(
                    work,
                    "cannot unpack " + archive,
                    List.of("tar", "-xf", archive, "-C", sources.toString()));
            run(work, "cannot build Jangada " + VERSION, maven(sources));

            Path built = sources.resolve("server").resolve("target");
            Path jars = Files.createDirectory(work.resolve("jars"));
            Files.move(built.resolve(JAR), jars.resolve(JAR));
            Files.move(built.resolve("lib"), jars.resolve("lib"));
            Files.move(jars, cache);
        } finally {
            try (Stream<Path> files = Files.walk(work)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
    }

    private static List<String> maven(Path sources) {
        return List.of(
                "env",
                "JAVA_HOME=" + System.getProperty("java.home"),
                "MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                "mvn",
                "--file=" + sources.resolve("pom.xml"),
                "--batch-mode",
                "--no-transfer-progress",
                "--projects=server",
                "--also-make",
                "-Dmaven.test.skip=true",
                "-Dxlint=-Xlint:none",
                "-Derrorprone=-Xlint:none",
                "package");
    }

    private static void run(Path work, String failure, List<String> command) throws IOException {
        try (TestProcess process =
                TestProcess.start(Files.createTempFile(work, "step", ".log"), command)) {
            process.closeInput();
            if (process.awaitExit(BUILD_TIMEOUT) != 0) {
                throw new AssertionError(failure + "\n" + process.logTail());
            }
        }
    }
}
