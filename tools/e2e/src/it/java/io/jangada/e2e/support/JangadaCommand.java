package io.jangada.e2e.support;

import io.jangada.cli.CommandRunner;
import io.jangada.cli.text.CommandConsole;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands that start the packaged program, and its exit statuses. */
public final class JangadaCommand {
    /** The exit status of a member that stopped because of a disk failure or a broken invariant. */
    public static final int HALTED = 2;

    /** The exit status of a member that could not be started. */
    public static final int NOT_STARTED = 1;

    private static final Path CLONE = Path.of("../..").toAbsolutePath().normalize();

    /** The unpacked archive that {@code ./check} provides. Without it, the clone's jars run. */
    private static final Optional<Path> ARCHIVE =
            Optional.ofNullable(System.getenv("JANGADA_TEST_INSTALLATION")).map(Path::of);

    private static final Installation CURRENT =
            ARCHIVE.map(Installation::ofArchive)
                    .orElseGet(() -> Installation.ofJars(CLONE.resolve("server/server/target")));

    private static final String TOOLS_CLASS_PATH =
            CURRENT.classPath()
                    + ":"
                    + ARCHIVE.map(home -> Installation.classPathIn(home, "cli"))
                            .orElseGet(() ->
                                    Installation.classPathOfJars(
                                            CLONE.resolve("server/cli/target")));

    /** Huge pages save most page faults of a start. This JVM has them where the system does. */
    private static final List<String> HUGE_PAGES =
            ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                    .filter("-XX:+UseTransparentHugePages"::equals)
                    .toList();

    private JangadaCommand() {}

    /**
     * Returns the command {@code jangada server} with JVM flags for a small, quick start. Append
     * the server's flags.
     */
    public static List<String> server() {
        return server(CURRENT.cacheOptions());
    }

    /** As {@link #server()}, with these JVM options in the place of the start-up cache. */
    public static List<String> server(List<String> options) {
        return main(CURRENT, options, "server");
    }

    /**
     * Runs an offline command, such as {@code verify}, to its end. Its log goes into the folder.
     */
    public static TestProcess.ExitResult runTool(Path folder, String... arguments) {
        return TestProcess.run(folder, tool(CURRENT.cacheOptions(), arguments));
    }

    /** Returns the JVM options for a heap such as {@code -Xmx64m} and for the start-up cache. */
    public static List<String> withHeap(String heap) {
        return Stream.concat(CURRENT.cacheOptions().stream(), Stream.of(heap)).toList();
    }

    /** Runs a client command in this JVM, which saves the start of another one. */
    public static TestProcess.ExitResult runClient(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CommandConsole console =
                new CommandConsole(new ByteArrayInputStream(new byte[0]), out, out);
        int status = CommandRunner.run(List.of(arguments), Map.of(), console);
        return new TestProcess.ExitResult(out.toString(StandardCharsets.UTF_8), status);
    }

    /** Returns an offline command, such as {@code verify}, with these JVM options. */
    public static List<String> tool(List<String> options, String... arguments) {
        return java(CURRENT, options, TOOLS_CLASS_PATH, "io.jangada.cli.Main", arguments);
    }

    /** Returns the command that runs the server module of any build with these arguments. */
    static List<String> main(Installation files, List<String> options, String... arguments) {
        return java(files, options, files.classPath(), "io.jangada.server.Main", arguments);
    }

    /**
     * Returns the command that runs a program of the tests, with {@code jars} ahead of this JVM's
     * class path.
     */
    public static List<String> application(List<Path> jars, Class<?> main, List<String> arguments) {
        String classPath =
                jars.stream().map(jar -> jar + ":").collect(Collectors.joining())
                        + System.getProperty("java.class.path");
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Installation files = new Installation(java, classPath, List.of(), List.of());
        return java(files, List.of(), classPath, main.getName(), arguments.toArray(String[]::new));
    }

    static List<String> java(
            Installation files,
            List<String> options,
            String classPath,
            String mainClass,
            String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(files.java().toString());
        command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.add("-XX:CompileThresholdScaling=5"); // most startup code runs only once
        // The JVM is slow to compile the methods whose profiles are in an AOT cache.
        command.addAll(
                List.of(
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:-AOTRecordTraining",
                        "-XX:-AOTReplayTraining"));
        command.addAll(HUGE_PAGES);
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("--sun-misc-unsafe-memory-access=allow");
        command.addAll(files.options());
        command.addAll(options);
        command.add("-Djangada.stopAtEndOfInput=true");
        command.addAll(List.of("-cp", classPath, mainClass));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Returns the launcher of the installation that is tested. */
    public static Path launcher() {
        return ARCHIVE.map(home -> home.resolve("bin/jangada")).orElse(cloneLauncher());
    }

    /** Returns the launcher in the repository's root. */
    public static Path cloneLauncher() {
        return CLONE.resolve("jangada");
    }
}
