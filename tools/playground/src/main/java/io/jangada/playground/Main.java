package io.jangada.playground;

import io.jangada.playground.file.StepFile;
import io.jangada.playground.file.StepFiles;
import io.jangada.playground.file.UnusableFileException;
import io.jangada.playground.http.PlaygroundServer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;

/** {@code jangada playground}: serves the playground until it is interrupted. */
@SuppressWarnings("SystemOut")
public final class Main {
    private static final int PORT_MAX = 65_535;

    private static final String HELP =
            """
            Usage: jangada playground [--port PORT] [FILE]

            Serves a page on 127.0.0.1 on which simulated members run the real Raft core.
            The page also steps through FILE: a flight recording (member/blackbox), a
            member's data directory, or a failure that "jangada sim" has saved. At most
            32 MiB.

            Flags:
              --port=PORT  Port to listen on, or 0 for any free port (default: 2378).

            Exit status: 1 if the file or the port is unusable, 130 if interrupted.
            """;

    private Main() {}

    /** Runs the command. */
    public static void main(String[] arguments) throws InterruptedException {
        System.exit(run(new ArrayDeque<>(List.of(arguments))));
    }

    private static int run(Queue<String> words) throws InterruptedException {
        String port = "2378";
        Path file = null;
        for (String word = words.poll(); word != null; word = words.poll()) {
            if (word.equals("-h") || word.equals("--help")) {
                System.out.print(HELP);
                return 0;
            } else if (word.equals("--port")) {
                port = words.isEmpty() ? "" : words.remove();
            } else if (word.startsWith("--port=")) {
                port = word.substring("--port=".length());
            } else if (file == null && !word.startsWith("-")) {
                file = Path.of(word);
            } else {
                return fail("unexpected argument: " + word);
            }
        }
        if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > PORT_MAX) {
            return fail("--port must be between 0 and " + PORT_MAX + ", was " + port);
        }
        return serve(Integer.parseInt(port), file);
    }

    private static int serve(int port, @Nullable Path file) throws InterruptedException {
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
