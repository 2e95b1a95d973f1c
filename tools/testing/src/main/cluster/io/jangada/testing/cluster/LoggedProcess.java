package io.jangada.testing.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;

/** A child process that appends its output to a file. Its input is a pipe from this JVM. */
public class LoggedProcess implements AutoCloseable {
    private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(2);

    public final Process process;
    protected final Path log;

    /** Starts the process. */
    public LoggedProcess(Path log, ProcessBuilder builder) {
        this.log = log;
        useCurrentBuild(builder).redirectErrorStream(true);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        try {
            process = builder.start();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed.getMessage(), failed);
        }
    }

    /** Makes the launcher use the jars and the JDK of this process. */
    public static ProcessBuilder useCurrentBuild(ProcessBuilder builder) {
        builder.environment().put("JANGADA_NO_BUILD", "1");
        builder.environment().put("JANGADA_JAVA_HOME", System.getProperty("java.home"));
        return builder;
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** SIGKILL, within microseconds. */
    public void kill() {
        process.destroyForcibly();
    }

    /**
     * Waits for the exit and returns the status, which is 128 plus the number of a fatal signal.
     */
    public int awaitExit() {
        return awaitExit(EXIT_TIMEOUT);
    }

    public int awaitExit(Duration limit) {
        try {
            if (!process.waitFor(limit)) {
                throw new IllegalStateException(
                        "process %d did not exit within %d s; see %s"
                                .formatted(pid(), limit.toSeconds(), log));
            }
            return process.exitValue();
        } catch (InterruptedException stopped) {
            throw new IllegalStateException(stopped);
        }
    }

    @Override
    public void close() {
        kill();
        process.onExit().join();
    }
}
