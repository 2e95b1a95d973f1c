package com.example.ledger;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * A member that runs from the packaged jar, with the test at its keyboard. It also ends if the
 * test's JVM dies, because its standard input then ends.
 */
final class MemberProcess {
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");
    private static final Path JAR = Path.of("target", "ledger.jar").toAbsolutePath();
    private static final long POLL_NANOS = 50_000_000;

    private final Path log;
    private final Process process;
    private final Writer input;
    private final BufferedReader output;

    MemberProcess(Path directory, List<String> arguments) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                JAVA.toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-jar",
                                JAR.toString()));
        command.addAll(arguments);
        log = Files.createTempFile(directory, "stderr", ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectError(log.toFile());
        // The JVM would announce these on standard error.
        builder.environment()
                .keySet()
                .removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        process = builder.start();
        input = process.outputWriter();
        output = process.inputReader();
    }

    void type(String line) throws IOException {
        input.write(line + "\n");
        input.flush();
    }

    String nextAnswer() throws IOException {
        String line = output.readLine();
        return line != null ? line : fail("the member has exited:\n" + log());
    }

    /** Types a line, and again after "failed", which says that no money has moved. */
    String ask(String line) throws IOException {
        return askUntil(line, "(?!failed: ).*");
    }

    /** Types a line until the answer matches. The test's timeout ends the attempts. */
    String askUntil(String line, String regex) throws IOException {
        String answer;
        do {
            type(line);
            answer = nextAnswer();
            if (answer.matches(regex)) {
                return answer;
            }
            LockSupport.parkNanos(POLL_NANOS);
        } while (!Thread.currentThread().isInterrupted());
        return fail("the last answer to \"" + line + "\" was: " + answer);
    }

    /** Ends the input, as Ctrl-D does, and returns the exit status. */
    int quit() throws IOException, InterruptedException {
        input.close();
        return process.waitFor();
    }

    /** Sends SIGKILL, as kill -9 does, and waits until the process is gone. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    String log() throws IOException {
        return Files.readString(log);
    }
}
