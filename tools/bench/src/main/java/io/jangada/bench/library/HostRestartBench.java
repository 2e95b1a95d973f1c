package io.jangada.bench.library;

import static io.jangada.bench.report.Target.Bound.AT_MOST;

import io.jangada.bench.cluster.Polling;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Figures;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Kills one of three hosts with many idle groups, and measures its return until every replica is
 * ready. The fsyncs are counted in a second restart, because strace slows it.
 */
public record HostRestartBench(int groups) {

    /** Longer than the shared log waits before the checkpoint of an idle host. */
    private static final Duration IDLE = Duration.ofSeconds(4);

    private static final long IDLE_TIMEOUT_SECONDS = 300;

    public List<Figure> run(Path directory) throws IOException, InterruptedException {
        Figures figures =
                new Figures().of("A killed host with %,d idle groups restarts".formatted(groups));
        List<String> addresses = BenchHost.freeAddresses();
        BenchOutput.progress("creating %,d groups in %s".formatted(groups, directory));
        try (HostProcess first = new HostProcess(directory, 0, addresses, groups);
                HostProcess second = new HostProcess(directory, 1, addresses, groups)) {
            try (HostProcess victim = new HostProcess(directory, 2, addresses, groups)) {
                first.createGroups(addresses);
                first.writeToAll();
                killWhenIdle(victim, first, second);
            }
            long startNanos = System.nanoTime();

            try (HostProcess timed = new HostProcess(directory, 2, addresses, groups)) {
                timed.awaitReady();
                double seconds = (System.nanoTime() - startNanos) / 1e9;
                figures.alone("until every replica is ready", "s", seconds, null);
                killWhenIdle(timed, first, second);
            }
            Path trace = directory.resolve("fsyncs.log");
            String[] strace = {
                "strace",
                "--follow-forks",
                "--seccomp-bpf",
                "--trace=fsync,fdatasync,syncfs",
                "--output=" + trace
            };
            try (HostProcess traced = new HostProcess(directory, 2, addresses, groups, strace)) {
                traced.awaitReady();
                long fsyncs = countFsyncs(trace);
                figures.alone(
                        "fsyncs until then",
                        "per group",
                        (double) fsyncs / groups,
                        AT_MOST.value(1));
                Thread.sleep(IDLE);
                long later = countFsyncs(trace) - fsyncs;
                return figures.alone(
                                "fsyncs in the next 4 s",
                                "per group",
                                (double) later / groups,
                                null)
                        .list();
            }
        }
    }

    /** Returns when the other hosts have replaced the victim's leaders, and are idle again. */
    private static void killWhenIdle(HostProcess victim, HostProcess first, HostProcess second)
            throws IOException, InterruptedException {
        victim.awaitReady();
        // Leaders return to a host for a while, and a checkpoint follows their writes.
        Polling.untilTrue(
                "the host did not become idle",
                IDLE_TIMEOUT_SECONDS,
                () -> victim.hasEmptyLogFor(IDLE));
        victim.kill();
        Thread.sleep(IDLE);
        first.awaitReady();
        second.awaitReady();
    }

    private static long countFsyncs(Path trace) throws IOException {
        try (Stream<String> lines = Files.lines(trace)) {
            return lines.filter(line -> line.contains("sync(") || line.contains("syncfs(")).count();
        }
    }
}
