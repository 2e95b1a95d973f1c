package io.jangada.bench.library;

import static io.jangada.bench.report.Target.Bound.AT_MOST;

import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Figures;
import io.jangada.bench.report.Paired;
import io.jangada.bench.report.Target;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures three host processes with many groups: idle, when one is killed, and when it returns.
 *
 * @param times the factor of groups for a second run, unless it is 1
 */
public record HostBench(int groups, int times, double idleSeconds) {
    private static final double MIB = 1 << 20;

    /** The highest figures of the three hosts. */
    private record IdleCost(int threads, long heapBytes, long diskBytes, double cpuPercent) {}

    private record HostRun(
            IdleCost idle, long leaders, double failoverSeconds, double startSeconds) {}

    public List<Figure> run(Path directory) throws IOException, InterruptedException {
        HostRun small = measure(groups, directory);
        IdleCost idle = small.idle();
        Figures figures = new Figures();
        figures.of("%,d idle groups, each host".formatted(groups))
                .alone("threads", "count", idle.threads(), AT_MOST.value(32))
                .alone("heap", "MiB", idle.heapBytes() / MIB, AT_MOST.value(256))
                .alone("disk", "MiB", idle.diskBytes() / MIB, AT_MOST.value(512))
                .alone("CPU", "% of a core", idle.cpuPercent(), AT_MOST.value(3));
        figures.of("A host with %,d leaders is killed".formatted(small.leaders()))
                .alone(
                        "until every group has taken a write",
                        "s",
                        small.failoverSeconds(),
                        AT_MOST.value(3));
        if (times > 1) {
            Paired<HostRun> runs = Paired.of(measure(groups * times, directory), small);
            Target linear = AT_MOST.ratio(times);
            figures.of("%,d groups".formatted(groups * times), "%,d".formatted(groups))
                    .cost("heap", "MiB", runs.map(run -> run.idle().heapBytes() / MIB), linear)
                    .cost("restart", "s", runs.map(HostRun::startSeconds), linear);
        }
        return figures.list();
    }

    private HostRun measure(int count, Path parent) throws IOException, InterruptedException {
        Path directory = Files.createDirectory(parent.resolve("hosts" + count));
        List<String> addresses = BenchHost.freeAddresses();
        BenchOutput.progress("creating %,d groups in %s".formatted(count, directory));
        try (HostProcess first = new HostProcess(directory, 0, addresses, count);
                HostProcess second = new HostProcess(directory, 1, addresses, count);
                HostProcess victim = new HostProcess(directory, 2, addresses, count)) {
            first.createGroups(addresses);
            write(first, 1);
            IdleCost idle = idleCost(List.of(first, second, victim));
            BenchOutput.progress(idle.toString());

            long leaders = victim.awaitReady();
            long killNanos = System.nanoTime();
            victim.kill();
            write(first, 2);
            long startNanos = System.nanoTime();
            double failoverSeconds = (startNanos - killNanos) / 1e9;
            BenchOutput.progress(
                    "%,d leaders were replaced in %.2f s".formatted(leaders, failoverSeconds));

            try (HostProcess restarted = new HostProcess(directory, 2, addresses, count)) {
                restarted.awaitReady();
                double startSeconds = (System.nanoTime() - startNanos) / 1e9;
                BenchOutput.progress("the host was ready again in %.2f s".formatted(startSeconds));
                write(restarted, 3);
                return new HostRun(idle, leaders, failoverSeconds, startSeconds);
            }
        }
    }

    private static void write(HostProcess host, int round) throws IOException {
        long applied = host.writeToAll();
        if (applied < round) {
            throw new IOException(
                    "a group has applied %d of %d acknowledged commands".formatted(applied, round));
        }
    }

    private IdleCost idleCost(List<HostProcess> hosts) throws IOException, InterruptedException {
        for (HostProcess host : hosts) {
            host.awaitReady();
        }
        long nanos = (long) (idleSeconds * 1e9);
        TimeUnit.NANOSECONDS.sleep(nanos);
        List<Long> before = hosts.stream().map(HostProcess::cpuNanos).toList();
        TimeUnit.NANOSECONDS.sleep(nanos);
        // The counter has steps of 10 ms, so one step is the least that can be claimed.
        long cpuNanos = TimeUnit.MILLISECONDS.toNanos(10);
        for (int i = 0; i < hosts.size(); i++) {
            cpuNanos = Math.max(cpuNanos, hosts.get(i).cpuNanos() - before.get(i));
        }
        int threads = 0;
        long heapBytes = 0;
        long diskBytes = 0;
        for (HostProcess host : hosts) {
            HostProcess.JvmUsage usage = host.usage();
            threads = Math.max(threads, usage.threads());
            heapBytes = Math.max(heapBytes, usage.heapBytes());
            diskBytes = Math.max(diskBytes, host.diskBytes());
        }
        return new IdleCost(threads, heapBytes, diskBytes, 100.0 * cpuNanos / nanos);
    }
}
