package io.jangada.simtools;

import picocli.CommandLine;
import picocli.CommandLine.Command;

import java.nio.file.Path;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Entry point of the test tools: the simulator and the model checker. */
@Command(
        name = "jangada",
        subcommands = {SimCommand.class, ExploreCommand.class},
        description = "Tests Jangada's production code by simulation and model checking.",
        mixinStandardHelpOptions = true)
public final class Main {
    /** Exit status after an error that was reported in one line on standard error. */
    static final int EXIT_FAILURE = 1;

    /** The logging framework keeps a logger's level only while the logger is referenced. */
    private static final List<Logger> MEMBER_LOGS =
            List.of(
                    Logger.getLogger("io.jangada.node"),
                    Logger.getLogger("io.jangada.database.internal.engine"));

    private Main() {}

    /**
     * Runs a command and exits with 0, or with 1 if a check failed or the arguments are invalid.
     */
    public static void main(String[] arguments) {
        MEMBER_LOGS.forEach(log ->
                log.setLevel(Level.OFF)); // Thousands of simulated members would bury the report.
        System.exit(run(arguments));
    }

    /** Like {@link #main}, but returns the exit status instead of exiting. */
    public static int run(String... arguments) {
        CommandLine line = new CommandLine(new Main());
        line.setExpandAtFiles(false);
        line.setParameterExceptionHandler(
                (wrong, ignored) -> fail(String.valueOf(wrong.getMessage())));
        return line.execute(arguments);
    }

    /** Returns the checkout that the launcher runs from. */
    static Path root() {
        return Path.of(System.getProperty("jangada.root", ""));
    }

    @SuppressWarnings("SystemOut")
    static void print(String line) {
        System.out.println(line);
    }

    @SuppressWarnings("SystemOut")
    static int fail(String message) {
        System.err.println("jangada: " + message);
        return EXIT_FAILURE;
    }
}
