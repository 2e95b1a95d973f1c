package io.jangada.bench.faults;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.GoPrograms;
import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.report.BenchOutput;
import io.jangada.testing.cluster.MemberHosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Runs each fault in a new cluster of each product, under etcd's Go client. After an exception, the
 * end of the {@link FaultSandbox} stops the remaining processes.
 */
record FaultBench(Path directory, Path client, MemberHosts hosts) {
    private static final Duration WARM_UP = Duration.ofSeconds(10);

    private static final String HEADER =
            """
            Paired cells are Jangada / etcd.

            | Fault | Seconds with a failed call, of %d | From %d s on | Failed calls, %% |
            |---|--:|--:|--:|
            """
                    .formatted(FailedCalls.FAULT_SECONDS, FailedCalls.GRACE_SECONDS);

    /** Takes the directory of the run, and the names of the faults. */
    public static void main(String[] arguments) throws InterruptedException {
        try {
            Path directory = Path.of(arguments[0]);
            var bench = new FaultBench(directory, GoPrograms.build("faults"), PeerNetwork.create());
            var table = new StringBuilder(HEADER);
            for (int i = 1; i < arguments.length; i++) {
                table.append(bench.row(Fault.valueOf(arguments[i])));
            }
            BenchOutput.progress("the logs are in " + directory);
            System.out.print(table);
        } catch (IOException | UncheckedIOException | IllegalStateException failed) {
            BenchOutput.progress("" + failed.getMessage());
            System.exit(1);
        }
    }

    private String row(Fault fault) throws IOException, InterruptedException {
        FailedCalls ours = measure(fault, ServerProduct.JANGADA);
        FailedCalls theirs = measure(fault, ServerProduct.ETCD);
        return BenchOutput.format(
                "| %s | %d / %d | %d / %d | %.1f / %.1f |\n",
                fault.description,
                ours.seconds(),
                theirs.seconds(),
                ours.lateSeconds(),
                theirs.lateSeconds(),
                100.0 * ours.failed() / ours.calls(),
                100.0 * theirs.failed() / theirs.calls());
    }

    private FailedCalls measure(Fault fault, ServerProduct product)
            throws IOException, InterruptedException {
        Path logs = Files.createTempDirectory(directory, fault + "-" + product.label + "-");
        try (var cluster = BenchCluster.start(product, logs, hosts, List.of("--log-level=info"))) {
            Path calls = logs.resolve("calls.tsv");
            Process load = startClient(cluster, calls, logs.resolve("client.log"));
            Thread.sleep(WARM_UP);
            int leader = cluster.leader();
            Instant start = Instant.now();
            Fault.Injection injection = fault.inject(cluster, leader, logs);
            Thread.sleep(Duration.ofSeconds(FailedCalls.FAULT_SECONDS));
            load.getOutputStream().close();
            if (load.waitFor() != 0) {
                throw new IOException("the client failed; see client.log in " + logs);
            }
            if (!injection.end()) {
                throw new IOException(
                        "%s hit no packet or system call; see %s".formatted(fault, logs));
            }
            for (int i = 0; i < cluster.size(); i++) {
                cluster.kill(i);
                RunDirectory.delete(cluster.data(i));
            }
            FailedCalls result = FailedCalls.count(Files.readAllLines(calls), start.toEpochMilli());
            BenchOutput.progress(
                    "%s in %s, at %s with the leader m%d: %d of %d calls failed"
                            .formatted(
                                    fault,
                                    product.label,
                                    start,
                                    leader,
                                    result.failed(),
                                    result.calls()));
            return result;
        }
    }

    private Process startClient(BenchCluster cluster, Path calls, Path log) throws IOException {
        List<String> command = new ArrayList<>(List.of(client.toString()));
        IntStream.range(0, cluster.size()).mapToObj(cluster::clientUrl).forEach(command::add);
        return new ProcessBuilder(command)
                .redirectOutput(calls.toFile())
                .redirectError(log.toFile())
                .start();
    }
}
