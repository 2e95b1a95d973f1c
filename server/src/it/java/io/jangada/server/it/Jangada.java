package io.jangada.server.it;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** How the packaged program is started. */
final class Jangada {
    /** The exit status of a member that stopped because its disk, or an invariant, broke. */
    static final int HALTED = 2;

    /** The exit status of a member that could not be started. */
    static final int NOT_STARTED = 1;

    private Jangada() {}

    /** {@code jangada server}, small and quick to start; flags follow. */
    static List<String> server() {
        return server(Classes.flags());
    }

    static List<String> server(List<String> options) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.add("-XX:CompileThresholdScaling=5"); // most of what a start runs is not run again
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("--sun-misc-unsafe-memory-access=allow");
        command.addAll(options);
        command.add("-Djangada.stopAtEndOfInput=true");
        command.addAll(List.of("-cp", classPath(), "io.jangada.server.Main", "server"));
        return command;
    }

    /** The launcher at the root of the clone. */
    static Path launcher() {
        return Path.of("..", "jangada").toAbsolutePath().normalize();
    }

    private static String classPath() {
        Path target = Path.of("target").toAbsolutePath();
        return target.resolve("server-0.4.0.jar") + ":" + target.resolve("lib") + "/*";
    }
}
