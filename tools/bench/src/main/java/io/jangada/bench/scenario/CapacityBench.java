package io.jangada.bench.scenario;

import io.jangada.api.etcdserverpb.HashKVRequest;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.ProcessCounters;
import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.StoreFiller;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Figures;
import io.jangada.testing.cluster.LoggedProcess;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeUnit;

/** Takes one member with a large store through a restart, a backup and a restore. */
public final class CapacityBench {

    private static final long STEP_TIMEOUT_HOURS = 2;
    private static final double MIB = 1 << 20;

    private final BenchCluster cluster;
    private final Path directory;
    private final long keys;
    private final Figures figures = new Figures();
    private long stepStartNanos = System.nanoTime();

    private CapacityBench(BenchCluster cluster, Path directory, long keys) {
        this.cluster = cluster;
        this.keys = keys;
        this.directory = directory;
    }

    /** Returns the cost of each step, or throws if the restored store differs from the original. */
    public static List<Figure> run(Path directory, long keys, int valueBytes)
            throws IOException, InterruptedException {
        try (var cluster = BenchCluster.start(ServerProduct.JANGADA, directory, 1, null)) {
            var bench = new CapacityBench(cluster, directory, keys);
            var filler = new StoreFiller(cluster, valueBytes);
            filler.fillKeys(keys);
            bench.endMemberStep("write");
            bench.restart();
            int original = bench.hash();
            bench.backUpAndRestore();
            int restored = bench.hash();
            if (restored != original) {
                throw new IllegalStateException(
                        "the store had the hash %08x, but %08x after the restore"
                                .formatted(original, restored));
            }
            filler.verifySample(0, keys);
            return bench.figures.list();
        }
    }

    private void restart() throws IOException {
        cluster.kill(0);
        stepStartNanos = System.nanoTime();
        cluster.restartAndAwait(0);
        endMemberStep("restart after SIGKILL");
    }

    private int hash() throws IOException {
        int hash =
                MaintenanceGrpc.newBlockingStub(cluster.control())
                        .withDeadlineAfter(STEP_TIMEOUT_HOURS, TimeUnit.HOURS)
                        .hashKV(HashKVRequest.getDefaultInstance())
                        .getHash();
        endMemberStep("hash all keys");
        return hash;
    }

    private void backUpAndRestore() throws IOException, InterruptedException {
        Path backup = directory.resolve("backup.db");
        runSnapshotCommand("save", backup, List.of("--endpoints=" + cluster.clientUrl(0)));
        endStep("back up", cluster.usage.residentBytesMax(), Files.size(backup));
        cluster.terminate(0);
        RunDirectory.delete(cluster.data(0));

        stepStartNanos = System.nanoTime();
        List<String> identity = cluster.identityFlags(0, cluster.data(0));
        long toolPeakBytes = runSnapshotCommand("restore", backup, identity);
        endStep("restore", toolPeakBytes, cluster.usage.diskBytes(0));
        Files.delete(backup);

        stepStartNanos = System.nanoTime();
        cluster.restartAndAwait(0);
        endMemberStep("first start");
    }

    /** Runs {@code jangada snapshot} and returns the last peak of its memory that was seen. */
    private long runSnapshotCommand(String action, Path backup, List<String> flags)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(
                        List.of(ServerProduct.launcher(), "snapshot", action, backup.toString()));
        command.addAll(flags);
        Path log = directory.resolve(action + ".log");
        try (var tool = new LoggedProcess(log, new ProcessBuilder(command))) {
            long peakBytes = awaitExit(tool.process);
            if (tool.awaitExit() != 0) {
                throw new IOException("snapshot " + action + " failed; see " + log);
            }
            return peakBytes;
        }
    }

    private static long awaitExit(Process tool) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.HOURS.toNanos(STEP_TIMEOUT_HOURS);
        long peakBytes = 0;
        while (!tool.waitFor(100, TimeUnit.MILLISECONDS)) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("a tool ran for over " + STEP_TIMEOUT_HOURS + " hours");
            }
            try {
                peakBytes = ProcessCounters.counter(tool, "status", "VmHWM") << 10;
            } catch (UncheckedIOException | NoSuchElementException exiting) {
                // A process releases its memory before it can be waited for.
            }
        }
        return peakBytes;
    }

    private void endMemberStep(String name) throws IOException {
        endStep(name, cluster.usage.residentBytesMax(), cluster.usage.diskBytes(0));
    }

    /** The peak is that of the member since its start, or of the tool. */
    private void endStep(String name, long peakBytes, long diskBytes) {
        long now = System.nanoTime();
        double seconds = (now - stepStartNanos) / 1e9;
        BenchOutput.progress(BenchOutput.format("%s: %.1f s", name, seconds));
        figures.of(BenchOutput.format("%,d keys: %s", keys, name))
                .alone("time", "s", seconds, null)
                .alone("peak resident memory", "MiB", peakBytes / MIB, null)
                .alone("disk", "MiB", diskBytes / MIB, null);
        stepStartNanos = now;
    }
}
