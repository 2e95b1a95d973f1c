package io.jangada.playground;

import io.jangada.playground.file.StepFile;
import io.jangada.playground.file.StepFiles;
import io.jangada.playground.file.UnusableFileException;
import io.jangada.playground.http.PlaygroundServer;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;

/** {@code jangada playground}: serves the playground until it is interrupted. */
@Command(
        name = "jangada playground",
        description =
                "Serves a page on 127.0.0.1 on which simulated members run the real Raft core. The"
                        + " page also steps through a member's flight recording or a failure of the"
                        + " simulator.",
        footer = "%nExit status: 1 if the file or the port is unusable, 130 if interrupted.")
@SuppressWarnings("SystemOut")
public final class Main implements Callable<Integer> {
    private static final int PORT_MAX = 65_535;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description =
                    "A flight recording (member/blackbox), a member's data directory, or a failure"
                            + " that \"jangada sim\" has saved. At most 32 MiB.")
    @Nullable Path file;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "Port to listen on, or 0 for any free port (default: ${DEFAULT-VALUE}).")
    int port = 2378;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help and exit.")
    boolean help;

    private Main() {}

    /** Runs the command. */
    public static void main(String[] arguments) {
        CommandLine line = new CommandLine(new Main());
        line.setExpandAtFiles(false);
        line.setParameterExceptionHandler((wrong, _) -> fail(String.valueOf(wrong.getMessage())));
        System.exit(line.execute(arguments));
    }

    @Override
    public Integer call() throws InterruptedException {
        if (port < 0 || port > PORT_MAX) {
            return fail("--port must be between 0 and " + PORT_MAX + ", was " + port);
        }
        StepFile opened;
        try {
            opened = file == null ? null : StepFiles.open(file);
        } catch (UnusableFileException unusable) {
            return fail("cannot open " + file + ": " + unusable.getMessage());
        }
        try (PlaygroundServer server = PlaygroundServer.start(port, opened)) {
            System.out.println("The playground is at " + server.url());
            System.out.println("Open that address in a browser. Press Ctrl-C to stop.");
            new CountDownLatch(1).await();
            return 0;
        } catch (IOException failed) {
            return fail(
                    "cannot listen on 127.0.0.1:%d: %s; choose another port with --port, or any with --port 0"
                            .formatted(port, failed.getMessage()));
        }
    }

    private static int fail(String message) {
        System.err.println("jangada: " + message);
        return 1;
    }
}
