package io.jangada.bench.cluster;

import com.google.gson.Gson;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A JVM on this class path, so that its resources can be measured separately. The child responds to
 * each line of its standard input with one line of JSON, and exits at the end of its input.
 */
public class ChildJvm implements Closeable {
    private static final long EXIT_TIMEOUT_SECONDS = 15;
    private static final String READY = "ready";
    private static final String FAILED = "failed: ";
    private static final Gson JSON = new Gson();

    /** The child's side. */
    public interface CommandHandler {
        Object respond(String[] words) throws IOException, InterruptedException;
    }

    private final String label;
    private final Path log;
    private final Process process;
    private final PrintWriter commands;
    private final BufferedReader responses;

    /** Returns when {@code main} has called {@link #serve}. */
    public ChildJvm(String label, Path directory, Class<?> main, String... arguments)
            throws IOException {
        this(label, directory, List.of(), List.of(), main, arguments);
    }

    /** Starts the JVM behind the command prefix {@code wrapper}, with additional options. */
    public ChildJvm(
            String label,
            Path directory,
            List<String> wrapper,
            List<String> options,
            Class<?> main,
            String... arguments)
            throws IOException {

        List<String> command = new ArrayList<>(wrapper);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(
                List.of(
                        "-Xmx3g",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-XX:+UseCompactObjectHeaders",
                        // Otherwise jraft's RPC layer logs into the user's home directory.
                        "-Dsofa.middleware.log.disable=true",
                        "-cp",
                        System.getProperty("java.class.path"),
                        main.getName()));
        command.addAll(List.of(arguments));
        this.label = label;
        log = directory.resolve(label + ".log");
        // An overloaded jraft writes diagnostic dumps into its working directory.
        process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
        commands = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        responses = process.inputReader(StandardCharsets.UTF_8);
        try {
            // JVM options may cause other output first.
            while (!readResponse().equals(READY)) {}

        } catch (IOException failed) {
            close();
            throw failed;
        }
    }

    public <T> T ask(String command, Class<T> type) throws IOException {
        commands.println(command);
        return JSON.fromJson(readResponse(), type);
    }

    private String readResponse() throws IOException {
        String line = responses.readLine();
        if (line == null) {
            ExternalCommands.awaitExitOrKill(process, EXIT_TIMEOUT_SECONDS);
            throw new IOException(
                    "%s exited with code %d; its last log message: %s"
                            .formatted(
                                    label, process.onExit().join().exitValue(), lastLogMessage()));
        }
        if (line.startsWith(FAILED)) {
            throw new IOException(label + " " + line);
        }
        return line;
    }

    /** Skips the frames of a stack trace. */
    private String lastLogMessage() throws IOException {
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> !line.isBlank() && !line.startsWith("\t"))
                    .reduce("none", (_, later) -> later);
        }
    }

    public long cpuNanos() {
        return process.info().totalCpuDuration().orElseThrow().toNanos();
    }

    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    @Override
    public final void close() {
        commands.close();
        ExternalCommands.awaitExitOrKill(process, EXIT_TIMEOUT_SECONDS);
    }

    /** Serves the parent's commands, in the child. */
    public static void serve(CommandHandler handler) throws IOException, InterruptedException {
        PrintStream output = new PrintStream(new FileOutputStream(FileDescriptor.out), true);
        BufferedReader input =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        output.println(READY);
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            output.println(JSON.toJson(handler.respond(line.split(" ", -1))));
        }
    }

    /** Ends the child. The reason is its response, because other threads still write to the log. */
    public static void fail(Exception cause) {
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8)
                .println(FAILED + cause.toString().replace('\n', ' '));
        Runtime.getRuntime().halt(1);
    }
}
