package io.jangada.bench.cluster;

import io.jangada.testing.cluster.LoggedProcess;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs short commands, such as {@code jangada get}. */
public final class ExternalCommands {
    private ExternalCommands() {}

    /** Returns what the command printed on both streams; throws if it failed. */
    public static String run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        Process process = LoggedProcess.useCurrentBuild(builder).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output.strip());
        }
        return output;
    }

    /** Gives a process {@code seconds} to exit, and then sends it SIGKILL. */
    public static void awaitExitOrKill(Process process, long seconds) {
        process.onExit().completeOnTimeout(process, seconds, TimeUnit.SECONDS).join();
        if (process.isAlive()) {
            process.destroyForcibly();
        }
    }
}
