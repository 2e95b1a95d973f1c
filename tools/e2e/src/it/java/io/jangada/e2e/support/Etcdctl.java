package io.jangada.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs Debian's etcdctl against a cluster, using the next member for each call. */
public final class Etcdctl {
    private final EndToEndCluster cluster;
    private int calls;

    public Etcdctl(EndToEndCluster cluster) {
        this.cluster = cluster;
    }

    public void assertPrints(String output, String... arguments) {
        assertThat(run(arguments))
                .as("%s", List.of(arguments))
                .isEqualTo(new ExitResult(output, 0));
    }

    /**
     * Asserts a failure. Only the last line is compared, because etcdctl logs before it prints the
     * error.
     */
    public void assertFails(String lastLine, String... arguments) {
        ExitResult run = run(arguments);
        assertThat(run.status()).as("%s: %s", List.of(arguments), run).isPositive();
        assertThat(run.out().lines().toList().getLast()).isEqualTo(lastLine);
    }

    public ExitResult run(String... arguments) {
        return runAt(nextEndpoint(), arguments);
    }

    /** Runs etcdctl against these endpoints. */
    public ExitResult runAt(String endpoints, String... arguments) {
        return TestProcess.run(cluster.directory(), command(endpoints, arguments));
    }

    /** Starts a command that does not end by itself. */
    public TestProcess start(String... arguments) {
        try {
            Path log = Files.createTempFile(cluster.directory(), "etcdctl", ".log");
            return TestProcess.start(log, command(nextEndpoint(), arguments));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Runs etcdctl with {@code input} on its standard input. */
    public ExitResult runWithInput(String input, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("sh", "-c", "printf %s \"$0\" | \"$@\"", input));
        command.addAll(command(nextEndpoint(), arguments));
        return TestProcess.run(cluster.directory(), command);
    }

    private String nextEndpoint() {
        calls++;
        return cluster.endpoint(calls % EndToEndCluster.MEMBERS);
    }

    private static List<String> command(String endpoints, String... arguments) {
        List<String> command = new ArrayList<>(List.of("etcdctl", "--endpoints", endpoints));
        command.add("--command-timeout=" + Await.TIMEOUT.toSeconds() + "s");
        command.addAll(List.of(arguments));
        return command;
    }
}
