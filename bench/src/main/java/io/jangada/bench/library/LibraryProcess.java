package io.jangada.bench.library;

import com.google.gson.Gson;

import io.jangada.bench.cluster.ExternalCommands;
import io.jangada.bench.library.LibraryCluster.LibraryProduct;
import io.jangada.bench.report.LoadMeasurement;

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
import java.util.List;

/**
 * Runs one library's {@link LibraryCluster} in a JVM of its own, so that its CPU time can be
 * measured separately. The child reads the commands {@code run IN_FLIGHT SECONDS} and {@code
 * verify} from standard input, responds to each with one line, and exits at the end of its input.
 */
final class LibraryProcess implements Closeable {
    private static final long EXIT_TIMEOUT_SECONDS = 15;
    private static final String READY = "ready";
    private static final Gson JSON = new Gson();

    private final LibraryProduct product;
    private final Path log;
    private final Process process;
    private final PrintWriter commands;
    private final BufferedReader responses;

    private LibraryProcess(LibraryProduct product, Path log, Process process) {
        this.product = product;
        this.log = log;
        this.process = process;
        this.commands = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        this.responses = process.inputReader(StandardCharsets.UTF_8);
    }

    static LibraryProcess start(LibraryProduct product, Path directory) throws IOException {
        List<String> command =
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx3g",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-XX:+UseCompactObjectHeaders",
                        // Otherwise jraft's RPC layer writes logs into the user's home directory.
                        "-Dsofa.middleware.log.disable=true",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LibraryProcess.class.getName(),
                        product.name(),
                        directory.toString());
        Path log = directory.resolve(product.label + ".log");
        // An overloaded jraft writes diagnostic dumps into its working directory.
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectError(log.toFile())
                        .start();
        LibraryProcess started = new LibraryProcess(product, log, process);
        try {
            // JVM options may cause other output first.
            while (!started.readResponse().equals(READY)) {}
            return started;
        } catch (IOException failed) {
            started.close();
            throw failed;
        }
    }

    LoadMeasurement run(int inFlight, double seconds) throws IOException {
        commands.println("run " + inFlight + " " + seconds);
        return JSON.fromJson(readResponse(), LoadMeasurement.class);
    }

    /**
     * Checks that all members applied exactly the acknowledged entries, and returns their number.
     */
    long verify() throws IOException {
        commands.println("verify");
        return Long.parseLong(readResponse());
    }

    private String readResponse() throws IOException {
        String line = responses.readLine();
        if (line == null) {
            List<String> logLines = Files.readAllLines(log);
            throw new IOException(
                    product.label
                            + " failed: "
                            + (logLines.isEmpty() ? "its log is empty" : logLines.getLast()));
        }
        return line;
    }

    @Override
    public void close() {
        commands.close();
        ExternalCommands.awaitExitOrKill(process, EXIT_TIMEOUT_SECONDS);
    }

    /**
     * The entry point of the child process. On failure, the last line on standard error gives the
     * reason.
     */
    public static void main(String[] arguments) {
        PrintStream responses = new PrintStream(new FileOutputStream(FileDescriptor.out), true);
        System.setOut(System.err);
        try (LibraryCluster cluster =
                LibraryCluster.start(LibraryProduct.valueOf(arguments[0]), Path.of(arguments[1]))) {
            cluster.locateLeader();
            serveCommands(new LibraryLoad(cluster), responses);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            System.err.println(failed.getMessage());
            Runtime.getRuntime().halt(1);
        }
        System.exit(0);
    }

    private static void serveCommands(LibraryLoad load, PrintStream responses)
            throws IOException, InterruptedException {
        BufferedReader commands =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        responses.println(READY);
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ", -1);
            if (words[0].equals("verify")) {
                responses.println(load.verify());
            } else {
                LoadMeasurement measured =
                        load.run(Integer.parseInt(words[1]), Double.parseDouble(words[2]));
                responses.println(JSON.toJson(measured));
            }
        }
    }
}
