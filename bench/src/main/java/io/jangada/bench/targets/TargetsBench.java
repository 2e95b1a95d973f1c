package io.jangada.bench.targets;

import static io.jangada.bench.load.ClosedLoopLoad.OperationKind.GET;
import static io.jangada.bench.load.ClosedLoopLoad.OperationKind.PUT;

import io.jangada.bench.cluster.BenchCertificates;
import io.jangada.bench.cluster.ExternalCommands;
import io.jangada.bench.cluster.ProcessCluster;
import io.jangada.bench.cluster.ProcessCluster.ServerProduct;
import io.jangada.bench.cluster.ProcessCounters;
import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.library.LibraryBench;
import io.jangada.bench.load.ClosedLoopLoad;
import io.jangada.bench.load.ClosedLoopLoad.OperationKind;
import io.jangada.bench.load.KubernetesLoad;
import io.jangada.bench.load.WatchLoad;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.Paired;
import io.jangada.bench.scenario.FailoverBench;
import io.jangada.bench.scenario.LatencyFloor;
import io.jangada.bench.scenario.RollingRestartBench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Runs the rows of {@code bench targets}. Most share one cluster of each product and one warm-up:
 * first the rows that need new members, then those that need warm ones, then those that stop them.
 */
public final class TargetsBench {
    private static final Set<TargetRow> ROWS_WITH_KEYS =
            EnumSet.range(TargetRow.START, TargetRow.FAILOVER);
    private static final Set<TargetRow> SHARED_ROWS = EnumSet.range(TargetRow.START, TargetRow.CLI);

    /** etcd is compiled ahead of time; it only has to grow its heap and its file. */
    private static final double ETCD_WARM_UP_MAX_SECONDS = 5;

    private static final int DEFAULT_ELECTION_MILLIS = 1000;
    private static final int FAILOVER_CLIENTS = 6;
    private static final int WATCHERS = 1000;
    private static final int CLI_RUNS = 5;
    private static final int LARGE_KEYS = 1000;
    private static final int LARGE_VALUE_BYTES = 64 << 10;

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private interface RowBody {
        List<Figure> measure() throws IOException, InterruptedException;
    }

    private interface ClusterPairBody {
        void run(ProcessCluster ours, ProcessCluster theirs)
                throws IOException, InterruptedException;
    }

    private record Restart(double readyCpuSeconds, LoadMeasurement load) {}

    private final Set<TargetRow> rows;
    private final TargetLengths lengths;
    private final TargetResults results;
    private final Path directory;
    private final List<String> failures = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private boolean lacksAotCache;

    public TargetsBench(
            Set<TargetRow> rows, TargetLengths lengths, TargetResults results, Path directory) {
        this.rows = rows;
        this.lengths = lengths;
        this.results = results;
        this.directory = directory;
    }

    /**
     * Runs the rows and returns the failures. After a failure, it goes on with the next cluster.
     */
    public List<String> run() throws InterruptedException {
        if (!Collections.disjoint(rows, SHARED_ROWS)) {
            attempt("shared", () -> withClusters("shared", 3, false, this::runSharedRows));
        }
        attempt("library", () -> row(TargetRow.LIBRARY, this::library));
        withOwnClusters(TargetRow.KUBERNETES, 3, true, this::kubernetes);
        withOwnClusters(TargetRow.TLS, 3, true, this::tls);
        withOwnClusters(TargetRow.FIVE_MEMBERS, 5, false, this::fiveMembers);
        withOwnClusters(TargetRow.LARGE_VALUES, 3, false, this::largeValues);
        attempt("backup", () -> row(TargetRow.BACKUP, this::backup));
        progress("finished");
        return failures;
    }

    /** Returns whether a Jangada member ran without the AOT cache that an installed one has. */
    public boolean lacksAotCache() {
        return lacksAotCache;
    }

    private void attempt(String name, Step step) throws InterruptedException {
        try {
            step.run();
        } catch (IOException | RuntimeException failed) {
            failures.add(name + " failed: " + failed.getMessage());
            progress(failures.getLast());
        }
    }

    private void withOwnClusters(TargetRow row, int members, boolean tls, ClusterPairBody body)
            throws InterruptedException {
        if (rows.contains(row)) {
            attempt(row.label, () -> withClusters(row.label, members, tls, body));
        }
    }

    private void withClusters(String name, int members, boolean tls, ClusterPairBody body)
            throws IOException, InterruptedException {
        Path data = Files.createDirectory(directory.resolve(name));
        var certificates = tls ? BenchCertificates.create(data.resolve("certificates")) : null;
        progress("starting " + members + " members of each product in " + data);
        try (var ours = ProcessCluster.start(ServerProduct.JANGADA, data, members, certificates);
                var theirs =
                        ProcessCluster.start(ServerProduct.ETCD, data, members, certificates)) {
            if (!ours.hasAotCache()) {
                lacksAotCache = true;
                progress("the members have no AOT cache");
            }
            body.run(ours, theirs);
        }
        RunDirectory.delete(data);
    }

    private void row(TargetRow row, RowBody body) throws IOException, InterruptedException {
        if (rows.contains(row)) {
            progress(row.label);
            List<Figure> figures = body.measure();
            results.put(row, figures);
            TargetTable.markdown(figures).lines().skip(2).forEach(BenchOutput::progress);
        }
    }

    private void progress(String message) {
        BenchOutput.progress(
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s: " + message);
    }

    private void runSharedRows(ProcessCluster ours, ProcessCluster theirs)
            throws IOException, InterruptedException {
        row(TargetRow.IDLE, () -> idle(ours, theirs));
        row(
                TargetRow.CLI,
                () ->
                        TargetFigures.cli(
                                Paired.of(
                                        getCpuSeconds(ProcessCluster.launcher(), ours),
                                        getCpuSeconds("etcdctl", theirs))));
        if (Collections.disjoint(rows, ROWS_WITH_KEYS)) {
            return;
        }
        // etcd goes first, which also warms the load generator for Jangada's warm-up.
        ClosedLoopLoad b = fillAndWarmUp(theirs);
        ClosedLoopLoad a = fillAndWarmUp(ours);
        row(TargetRow.PUT_1, () -> oneClient(a, b, PUT));
        row(TargetRow.FLOOR, () -> floor(a));
        row(TargetRow.GET_1, () -> oneClient(a, b, GET));
        row(TargetRow.PUT_100, () -> manyClients(a, b, PUT, 100));
        row(TargetRow.PUT_1000, () -> manyClients(a, b, PUT, 1000));
        row(TargetRow.GET_100, () -> manyClients(a, b, GET, 100));
        row(TargetRow.GET_1000, () -> manyClients(a, b, GET, 1000));
        row(TargetRow.WATCH, () -> TargetFigures.watch(pairs(ours, theirs, this::watch)));
        row(TargetRow.ROLLING_RESTART, () -> rollingRestart(ours, b));
        row(TargetRow.START, () -> start(a, b));
        verify(a, b);
        var failover =
                new FailoverBench(lengths.kills, FAILOVER_CLIENTS, 0, DEFAULT_ELECTION_MILLIS);
        row(TargetRow.FAILOVER, () -> TargetFigures.failover(failover.run(ours, theirs)));
    }

    private List<Figure> oneClient(ClosedLoopLoad a, ClosedLoopLoad b, OperationKind kind)
            throws IOException, InterruptedException {
        return TargetFigures.oneClient(
                kind, measure(a, b, kind, 1, true), measure(a, b, kind, 1, false));
    }

    private List<Figure> floor(ClosedLoopLoad load) throws IOException, InterruptedException {
        return TargetFigures.floor(
                pairs(
                        true,
                        false,
                        isPut ->
                                isPut
                                        ? load.run(PUT, 1, true, lengths.seconds).p50Micros() / 1e3
                                        : LatencyFloor.medianMillis(directory, lengths.seconds)));
    }

    private List<Figure> rollingRestart(ProcessCluster ours, ClosedLoopLoad theirs)
            throws IOException, InterruptedException {
        double rate = theirs.run(PUT, 1000, false, lengths.seconds).rate() / 2;
        progress(BenchOutput.format("half of etcd's peak is %,.0f puts/s", rate));
        var bench = new RollingRestartBench(rate, lengths.startSeconds);
        // A second measurement would begin with the cold members that the first leaves.
        return TargetFigures.rollingRestart(Paired.measure(1, ours, theirs.cluster(), bench::run));
    }

    private List<Figure> manyClients(
            ClosedLoopLoad a, ClosedLoopLoad b, OperationKind kind, int clients)
            throws IOException, InterruptedException {
        return TargetFigures.manyClients(kind, clients, measure(a, b, kind, clients, false));
    }

    private WatchLoad.WatchMeasurement watch(ProcessCluster cluster) {
        return new WatchLoad(cluster).run(WATCHERS, lengths.seconds);
    }

    /** Measures both products at the same time, since neither keeps a core busy. */
    private List<Figure> idle(ProcessCluster ours, ProcessCluster theirs)
            throws InterruptedException {
        long nanos = (long) (lengths.idleSeconds * 1e9);
        TimeUnit.NANOSECONDS.sleep(nanos);
        long ourMicros = ours.cpuMicros();
        long theirMicros = theirs.cpuMicros();
        long start = System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(nanos);
        double memberSeconds = ours.size() * (System.nanoTime() - start) / 1e9;
        return TargetFigures.idle(
                Paired.of(ours.cpuMicros() - ourMicros, theirs.cpuMicros() - theirMicros)
                        .map(micros -> micros / 1e3 / memberSeconds),
                Paired.of(ours, theirs)
                        .map(cluster -> cluster.statusBytesMax("VmRSS") / (double) (1 << 20)));
    }

    /**
     * Returns the mean CPU time of a {@code get} command, after one run that fills the page cache.
     */
    private static double getCpuSeconds(String program, ProcessCluster cluster)
            throws IOException, InterruptedException {
        String key = ProcessCluster.READY.toStringUtf8();
        List<String> command = List.of(program, "--endpoints", cluster.clientUrl(0), "get", key);
        String output = ExternalCommands.run(command);
        if (!output.lines().toList().contains(key)) {
            throw new IOException(program + " get did not print the key " + key + ": " + output);
        }
        long before = ProcessCounters.exitedChildrenCpuMillis();
        for (int i = 0; i < CLI_RUNS; i++) {
            ExternalCommands.run(command);
        }
        return (ProcessCounters.exitedChildrenCpuMillis() - before) / 1e3 / CLI_RUNS;
    }

    /** The time for writing the keys counts as warm-up, up to half of it. */
    private ClosedLoopLoad fillAndWarmUp(ProcessCluster cluster) throws InterruptedException {
        progress("writing the keys of " + cluster.product.label);
        ClosedLoopLoad load = new ClosedLoopLoad(cluster, lengths.keys);
        long start = System.nanoTime();
        load.fill();
        double fillSeconds = (System.nanoTime() - start) / 1e9;
        progress("warming up " + cluster.product.label);
        double seconds =
                warmUpSeconds(
                        cluster,
                        Math.max(lengths.warmUpSeconds - fillSeconds, lengths.warmUpSeconds / 2));
        boolean watches = rows.contains(TargetRow.WATCH);
        double quarter = seconds / 4;
        load.run(PUT, 100, false, watches ? 2 * quarter : 3 * quarter);
        load.run(GET, 100, false, quarter);
        if (watches) {
            load.run(OperationKind.WATCH, WATCHERS, false, quarter);
        }
        load.compact();
        return load;
    }

    private static double warmUpSeconds(ProcessCluster cluster, double seconds) {
        return cluster.product == ServerProduct.ETCD
                ? Math.min(seconds, ETCD_WARM_UP_MAX_SECONDS)
                : seconds;
    }

    private <S, T> Paired<T> pairs(S ours, S theirs, Paired.Measurement<S, T> measurement)
            throws IOException, InterruptedException {
        return Paired.measure(lengths.pairs, ours, theirs, measurement);
    }

    private Paired<LoadMeasurement> measure(
            ClosedLoopLoad a, ClosedLoopLoad b, OperationKind kind, int clients, boolean leaderOnly)
            throws IOException, InterruptedException {
        Paired<LoadMeasurement> measured =
                pairs(a, b, load -> load.run(kind, clients, leaderOnly, lengths.seconds));
        if (kind == PUT && clients > 1) {
            a.compact();
            b.compact();
        }
        return measured;
    }

    private List<Figure> start(ClosedLoopLoad a, ClosedLoopLoad b)
            throws IOException, InterruptedException {
        Paired<Restart> restarts =
                pairs(
                        a,
                        b,
                        load ->
                                new Restart(
                                        load.cluster().restartAll(),
                                        load.run(PUT, 100, false, lengths.startSeconds)));
        return TargetFigures.start(
                lengths.startSeconds,
                restarts.map(Restart::load),
                restarts.map(Restart::readyCpuSeconds));
    }

    private List<Figure> library() throws IOException, InterruptedException {
        Path data = Files.createDirectory(directory.resolve("library"));
        List<Figure> figures =
                TargetFigures.library(
                        new LibraryBench(lengths.seconds, lengths.warmUpSeconds / 3).run(data));
        RunDirectory.delete(data);
        return figures;
    }

    private void kubernetes(ProcessCluster ours, ProcessCluster theirs)
            throws IOException, InterruptedException {
        KubernetesLoad a = new KubernetesLoad(ours);
        KubernetesLoad b = new KubernetesLoad(theirs);
        b.run(warmUpSeconds(theirs, lengths.warmUpSeconds / 2));
        a.run(warmUpSeconds(ours, lengths.warmUpSeconds / 2));
        row(
                TargetRow.KUBERNETES,
                () -> TargetFigures.kubernetes(pairs(a, b, load -> load.run(lengths.seconds))));
    }

    private void tls(ProcessCluster ours, ProcessCluster theirs)
            throws IOException, InterruptedException {
        ClosedLoopLoad a = new ClosedLoopLoad(ours, lengths.keys);
        ClosedLoopLoad b = new ClosedLoopLoad(theirs, lengths.keys);
        row(TargetRow.TLS, () -> TargetFigures.tls(warmUpAndPut(a, b, 100)));
    }

    private void fiveMembers(ProcessCluster ours, ProcessCluster theirs)
            throws IOException, InterruptedException {
        ClosedLoopLoad a = new ClosedLoopLoad(ours, lengths.keys);
        ClosedLoopLoad b = new ClosedLoopLoad(theirs, lengths.keys);
        row(TargetRow.FIVE_MEMBERS, () -> TargetFigures.fiveMembers(warmUpAndPut(a, b, 100)));
    }

    private void largeValues(ProcessCluster ours, ProcessCluster theirs)
            throws IOException, InterruptedException {
        ClosedLoopLoad a = new ClosedLoopLoad(ours, LARGE_KEYS, LARGE_VALUE_BYTES);
        ClosedLoopLoad b = new ClosedLoopLoad(theirs, LARGE_KEYS, LARGE_VALUE_BYTES);
        row(TargetRow.LARGE_VALUES, () -> TargetFigures.largeValues(warmUpAndPut(a, b, 10)));
    }

    /** A measurement is three times as long as usual, so that it spans uploads. */
    private List<Figure> backup() throws IOException, InterruptedException {
        Path data = Files.createDirectory(directory.resolve("backup"));
        Path with = Files.createDirectory(data.resolve("with"));
        Path without = Files.createDirectory(data.resolve("without"));
        String target = data.resolve("target").toString();
        Paired<LoadMeasurement> measured;
        try (var ours =
                        ProcessCluster.start(
                                ServerProduct.JANGADA, with, List.of("--backup-to=" + target));
                var plain = ProcessCluster.start(ServerProduct.JANGADA, without, List.of())) {
            ClosedLoopLoad a = new ClosedLoopLoad(ours, lengths.keys);
            ClosedLoopLoad b = new ClosedLoopLoad(plain, lengths.keys);
            b.run(PUT, 100, false, lengths.warmUpSeconds);
            a.run(PUT, 100, false, lengths.warmUpSeconds);
            measured = pairs(a, b, load -> load.run(PUT, 100, false, 3 * lengths.seconds));
            progress("verified " + a.verify() + " and " + b.verify() + " keys");
        }
        progress(
                ExternalCommands.run(
                        List.of(ProcessCluster.launcher(), "backup", "verify", "--from", target)));
        RunDirectory.delete(data);
        return TargetFigures.backup(measured);
    }

    private Paired<LoadMeasurement> warmUpAndPut(ClosedLoopLoad a, ClosedLoopLoad b, int writers)
            throws IOException, InterruptedException {
        for (ClosedLoopLoad load : List.of(b, a)) {
            load.run(PUT, writers, false, warmUpSeconds(load.cluster(), lengths.warmUpSeconds / 2));
            load.compact();
        }
        Paired<LoadMeasurement> measured =
                pairs(a, b, load -> load.run(PUT, writers, false, lengths.seconds));
        verify(a, b);
        return measured;
    }

    private void verify(ClosedLoopLoad a, ClosedLoopLoad b) {
        progress("verified " + a.verify() + " keys of jangada and " + b.verify() + " of etcd");
    }
}
