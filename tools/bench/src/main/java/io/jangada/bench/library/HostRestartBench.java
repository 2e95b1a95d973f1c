package io.jangada.bench.library;

import io.jangada.bench.cluster.Polling;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Metric;
import io.jangada.bench.report.Target.Bound;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Kills one of three hosts with many idle groups, and measures its return until every replica is
 * ready. The fsyncs are counted in a second restart, because strace slows it.
 *
 * @param baseline a built checkout of another release, which runs the same restart; null for none
 */
public record HostRestartBench(int groups, @Nullable Path baseline) {
    private static final List<String> LIBRARY =
            List.of("raft", "node", "tls", "transport", "embedded");

    /** Longer than the shared log waits before the checkpoint of an idle host. */
    private static final Duration IDLE = Duration.ofSeconds(4);

    private static final long IDLE_TIMEOUT_SECONDS = 300;

    /**
     * @param laterFsyncs those that follow within {@link #IDLE}
     */
    private record Restart(double seconds, long fsyncs, long laterFsyncs) {}

    public List<Figure> run(Path directory) throws IOException, InterruptedException {
        List<Path> older = baseline == null ? List.of() : libraryOf(baseline);
        Restart ours = measure(directory.resolve("restart"), List.of());
        Restart theirs = older.isEmpty() ? null : measure(directory.resolve("baseline"), older);
        String workload = "A killed host with %,d idle groups restarts".formatted(groups);
        Metric time = Metric.cost("until every replica is ready", "s");
        return List.of(
                theirs == null
                        ? Figure.alone(workload, time, ours.seconds(), null)
                        : new Figure(
                                workload,
                                time,
                                "the baseline",
                                List.of(ours.seconds()),
                                List.of(theirs.seconds()),
                                Bound.AT_MOST.ratio(0.2)),
                Figure.alone(
                        workload,
                        Metric.cost("fsyncs until then", "per group"),
                        (double) ours.fsyncs() / groups,
                        Bound.AT_MOST.value(1)),
                Figure.alone(
                        workload,
                        Metric.cost("fsyncs in the next 4 s", "per group"),
                        (double) ours.laterFsyncs() / groups,
                        null));
    }

    private static List<Path> libraryOf(Path checkout) {
        List<Path> classes =
                LIBRARY.stream()
                        .map(module ->
                                checkout.toAbsolutePath().resolve(module).resolve("target/classes"))
                        .toList();
        if (!classes.stream().allMatch(Files::isDirectory)) {
            throw new IllegalArgumentException(
                    "--baseline must be a built checkout of 0.6.0 or later, was " + checkout);
        }
        return classes;
    }

    private Restart measure(Path directory, List<Path> library)
            throws IOException, InterruptedException {
        Files.createDirectory(directory);
        List<String> addresses = BenchHost.freeAddresses();
        BenchOutput.progress("creating %,d groups in %s".formatted(groups, directory));
        try (HostProcess first =
                        new HostProcess(directory, 0, addresses, groups, List.of(), library);
                HostProcess second =
                        new HostProcess(directory, 1, addresses, groups, List.of(), library)) {
            try (HostProcess victim =
                    new HostProcess(directory, 2, addresses, groups, List.of(), library)) {
                first.createGroups(addresses);
                first.writeToAll();
                killWhenIdle(victim, first, second);
            }
            long startNanos = System.nanoTime();
            double seconds;
            try (HostProcess timed =
                    new HostProcess(directory, 2, addresses, groups, List.of(), library)) {
                timed.awaitReady();
                seconds = (System.nanoTime() - startNanos) / 1e9;
                if (!library.isEmpty()) {
                    return new Restart(seconds, 0, 0);
                }
                killWhenIdle(timed, first, second);
            }
            Path trace = directory.resolve("fsyncs.log");
            List<String> strace =
                    List.of(
                            "strace",
                            "--follow-forks",
                            "--seccomp-bpf",
                            "--trace=fsync,fdatasync,syncfs",
                            "--output=" + trace);
            try (HostProcess traced =
                    new HostProcess(directory, 2, addresses, groups, strace, library)) {
                traced.awaitReady();
                long fsyncs = countFsyncs(trace);
                Thread.sleep(IDLE);
                return new Restart(seconds, fsyncs, countFsyncs(trace) - fsyncs);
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
