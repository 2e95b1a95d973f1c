package io.jangada.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The server of an earlier release, built from this repository's history. Its jars are kept under
 * the root's {@code target}, so a clone builds them once.
 */
public enum PreviousRelease {
    V0_4_0("0.4.0", "fb7e8d82a4036cdaa0525f030342b286383110da"),
    V0_5_0("0.5.0", "7651c052f323c4c9904d56a79e63e76ce2f1923a"),
    V0_6_0("0.6.0", "aa6ff5507c7059882deef6984a14a6ffcc79ab3b"),
    V0_7_0("0.7.0", "32a2382ff620b75b1eceeaf9e61569e27b0fa57e"),
    V0_8_0("0.8.0", "1948fdf4fff9e69781ea024fe6367b6606fbc54f");

    /** With a version appended, names a built checkout to use instead of building one. */
    private static final String PROPERTY = "jangada.release.";

    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(15);

    private final String version;
    private final String commit;

    PreviousRelease(String version, String commit) {
        this.version = version;
        this.commit = commit;
    }

    public String version() {
        return version;
    }

    /** The folders of the server's module and, from 0.8.0 on, of that with the other commands. */
    private List<String> modules() {
        return compareTo(V0_8_0) < 0 ? List.of("server") : List.of("server/server", "server/cli");
    }

    /** Returns the directory with a module's jar and {@code lib}, and builds them if needed. */
    private Path jars(String module) {
        String checkout = System.getProperty(PROPERTY + version);
        Path root =
                checkout != null
                        ? Path.of(checkout).toAbsolutePath()
                        : SharedArtifact.buildOnce(
                                ROOT.resolve("target", "built-" + commit), this::build);
        Path jars = root.resolve(module, "target");
        assertThat(jars.resolve(jar(module))).as("Jangada %s", version).isRegularFile();
        return jars;
    }

    private String jar(String module) {
        return Path.of(module).getFileName() + "-" + version + ".jar";
    }

    /** Returns the command that runs {@code jangada ARGUMENTS} of this release. */
    public List<String> command(String... arguments) {
        Installation files = Installation.ofJars(jars(modules().getFirst()));
        if (modules().size() == 1 || arguments[0].equals("server")) {
            return JangadaCommand.main(files, List.of(), arguments);
        }
        String classPath =
                files.classPath() + ":" + Installation.classPathOfJars(jars(modules().getLast()));
        return JangadaCommand.java(files, List.of(), classPath, "io.jangada.cli.Main", arguments);
    }

    /** Returns this release's jars of {@code embedded} and of the modules below it. */
    public List<Path> libraries() {
        Path lib = jars(modules().getFirst()).resolve("lib");
        List<Path> jars =
                Stream.of("raft", "node", "tls", "transport", "embedded")
                        .map(module -> lib.resolve(jar(module)))
                        .toList();
        assertThat(jars).allMatch(Files::isRegularFile);
        return jars;
    }

    private Path build(Path work) throws IOException {
        Tools.require("git");
        Tools.require("mvn");
        Path sources = Files.createDirectory(work.resolve("sources"));
        String archive = work.resolve("sources.tar").toString();
        run(
                work,
                "cannot read Jangada %s (commit %s) from this repository's history; fetch it with `git fetch --unshallow`, or name a built checkout with -D%s=DIR"
                        .formatted(version, commit, PROPERTY + version),
                List.of("git", "-C", ROOT.toString(), "archive", "--output", archive, commit));
        run(
                work,
                "cannot unpack " + archive,
                List.of("tar", "-xf", archive, "-C", sources.toString()));
        run(work, "cannot build Jangada " + version, maven(sources));

        Path jars = work.resolve("jars");
        for (String module : modules()) {
            Path target = Files.createDirectories(jars.resolve(module, "target"));
            for (String name : List.of(jar(module), "lib")) {
                Files.move(sources.resolve(module, "target", name), target.resolve(name));
            }
        }
        return jars;
    }

    private List<String> maven(Path sources) {
        return List.of(
                "env",
                "JAVA_HOME=" + System.getProperty("java.home"),
                "MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                "mvn",
                "--file=" + sources.resolve("pom.xml"),
                "--batch-mode",
                "--no-transfer-progress",
                "--projects=" + String.join(",", modules()),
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
