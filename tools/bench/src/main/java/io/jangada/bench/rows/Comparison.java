package io.jangada.bench.rows;

import static io.jangada.bench.load.ClosedLoopLoad.OperationKind.GET;
import static io.jangada.bench.load.ClosedLoopLoad.OperationKind.PUT;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.ExternalCommands;
import io.jangada.bench.cluster.Logins;
import io.jangada.bench.cluster.ProcessCounters;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.ClosedLoopLoad;
import io.jangada.bench.load.ClosedLoopLoad.OperationKind;
import io.jangada.bench.load.KubernetesLoad;
import io.jangada.bench.load.KubernetesLoad.KubernetesMeasurement;
import io.jangada.bench.load.RangeLoad;
import io.jangada.bench.load.WatchLoad;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.Paired;
import io.jangada.bench.scenario.CallBench;
import io.jangada.bench.scenario.FailoverBench;
import io.jangada.bench.scenario.LatencyFloor;
import io.jangada.bench.scenario.RollingRestartBench;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The rows that run on a cluster of Jangada and one of etcd. */
final class Comparison {
    /** etcd is compiled ahead of time; it only has to grow its heap and its file. */
    private static final double ETCD_WARM_UP_MAX_SECONDS = 5;

    private static final int WATCHERS = 1000;
    private static final int CLI_RUNS = 5;
    private static final int SMALL_VALUE_BYTES = 256;
    private static final int LARGE_KEYS = 1000;
    private static final int LARGE_VALUE_BYTES = 64 << 10;
    private static final int RANGE_VALUE_BYTES = 2 << 10;

    private record Restart(double readyCpuSeconds, LoadMeasurement load) {}

    private final BenchCluster ours;
    private final BenchCluster theirs;
    private final Settings settings;
    private final Path directory;
    private final boolean warmsUpWatches;
    private final double seconds;
    private final double warmUpSeconds;

    /** The loads whose writes are to be verified; null until a row needs keys. */
    private @Nullable Paired<ClosedLoopLoad> loads;

    Comparison(
            BenchCluster ours,
            BenchCluster theirs,
            Settings settings,
            Path directory,
            boolean warmsUpWatches) {
        this.ours = ours;
        this.theirs = theirs;
        this.settings = settings;
        this.directory = directory;
        this.warmsUpWatches = warmsUpWatches;
        this.seconds = settings.seconds(Flag.SECONDS);
        this.warmUpSeconds = settings.seconds(Flag.WARMUP);
    }

    /** Measures both products at the same time, since neither keeps a core busy. */
    List<Figure> idle() throws InterruptedException {
        long nanos = (long) (settings.seconds(Flag.IDLE_SECONDS) * 1e9);
        TimeUnit.NANOSECONDS.sleep(nanos);
        long ourMicros = ours.usage.cpuMicros();
        long theirMicros = theirs.usage.cpuMicros();
        long start = System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(nanos);
        double memberSeconds = ours.size() * (System.nanoTime() - start) / 1e9;
        return TargetFigures.idle(
                Paired.of(
                                ours.usage.cpuMicros() - ourMicros,
                                theirs.usage.cpuMicros() - theirMicros)
                        .map(micros -> micros / 1e3 / memberSeconds),
                Paired.of(ours, theirs)
                        .map(each -> each.usage.statusBytesMax("VmRSS") / (double) (1 << 20)));
    }

    List<Figure> cli() throws IOException, InterruptedException {
        return TargetFigures.cli(
                Paired.of(
                        getCpuSeconds(ServerProduct.launcher(), ours),
                        getCpuSeconds("etcdctl", theirs)));
    }

    /**
     * Returns the mean CPU time of a {@code get} command, after one run that fills the page cache.
     */
    private static double getCpuSeconds(String program, BenchCluster cluster)
            throws IOException, InterruptedException {
        String key = BenchCluster.READY.toStringUtf8();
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

    List<Figure> oneClient(OperationKind kind) throws IOException, InterruptedException {
        return TargetFigures.oneClient(
                kind,
                pairs(warmLoads(), load -> load.run(kind, 1, true, seconds)),
                pairs(warmLoads(), load -> load.run(kind, 1, false, seconds)));
    }

    List<Figure> floor() throws IOException, InterruptedException {
        ClosedLoopLoad load = warmLoads().ours().getFirst();
        return TargetFigures.floor(
                pairs(
                        Paired.of(true, false),
                        isPut ->
                                isPut
                                        ? load.run(PUT, 1, true, seconds).p50Micros() / 1e3
                                        : LatencyFloor.medianMillis(directory, seconds)));
    }

    List<Figure> manyClients(OperationKind kind, int clients)
            throws IOException, InterruptedException {
        StageCpu stages = new StageCpu(ours);
        Paired<LoadMeasurement> measured =
                pairs(
                        warmLoads(),
                        load ->
                                stages.during(
                                        load.cluster(),
                                        _ -> load.run(kind, clients, false, seconds)));
        if (kind == PUT) {
            warmLoads().all().forEach(ClosedLoopLoad::compact);
        }
        return TargetFigures.withStages(
                TargetFigures.manyClients(kind, clients, measured),
                stages.microsPerOperation(measured.ours()));
    }

    List<Figure> watch() throws IOException, InterruptedException {
        return TargetFigures.watch(
                pairs(warmLoads(), load -> new WatchLoad(load.cluster()).run(WATCHERS, seconds)));
    }

    List<Figure> rollingRestart() throws IOException, InterruptedException {
        double rate = warmLoads().theirs().getFirst().run(PUT, 1000, false, seconds).rate() / 2;
        BenchOutput.progress(BenchOutput.format("half of etcd's peak is %,.0f puts/s", rate));
        var bench = new RollingRestartBench(rate, settings.seconds(Flag.START_SECONDS));
        // A second measurement would begin with the cold members that the first leaves.
        return TargetFigures.rollingRestart(Paired.measure(1, ours, theirs, bench::run));
    }

    List<Figure> start() throws IOException, InterruptedException {
        double length = settings.seconds(Flag.START_SECONDS);
        Paired<Restart> restarts =
                pairs(
                        warmLoads(),
                        load ->
                                new Restart(
                                        load.cluster().restartAll(),
                                        load.run(PUT, 100, false, length)));
        return TargetFigures.start(
                length, restarts.map(Restart::load), restarts.map(Restart::readyCpuSeconds));
    }

    List<Figure> failover() throws IOException, InterruptedException {
        var _ = warmLoads();
        return TargetFigures.failover(FailoverBench.run(ours, theirs, settings.count(Flag.KILLS)));
    }

    List<Figure> kubernetes() throws IOException, InterruptedException {
        KubernetesLoad a = new KubernetesLoad(ours);
        KubernetesLoad b = new KubernetesLoad(theirs);
        a.writeObjects();
        b.writeObjects();
        b.run(limitWarmUp(theirs, warmUpSeconds / 2));
        a.run(warmUpSeconds / 2);
        StageCpu stages = new StageCpu(ours);
        var measured =
                pairs(
                        Paired.of(a, b),
                        load -> stages.during(load.cluster(), _ -> load.run(seconds)));
        return TargetFigures.withStages(
                TargetFigures.kubernetes(measured),
                stages.microsPerOperation(measured.map(KubernetesMeasurement::updates).ours()));
    }

    List<Figure> calls() throws IOException, InterruptedException {
        var bench = new CallBench(ours, theirs, settings.count(Flag.PAIRS), seconds, warmUpSeconds);
        return TargetFigures.calls(
                bench.run(
                        settings.list(Flag.ROW, List.of()),
                        settings.list(Flag.TIMES, CallBench.DEFAULT_MULTIPLES)));
    }

    List<Figure> logins() throws IOException, InterruptedException {
        List.of(ours, theirs).forEach(Logins::enable);
        return TargetFigures.logins(smallPuts());
    }

    Paired<LoadMeasurement> smallPuts() throws IOException, InterruptedException {
        return warmUpAndPut(settings.count(Flag.KEYS), SMALL_VALUE_BYTES, 100);
    }

    List<Figure> largeValues() throws IOException, InterruptedException {
        return TargetFigures.largeValues(warmUpAndPut(LARGE_KEYS, LARGE_VALUE_BYTES, 10));
    }

    List<Figure> largeRange() throws IOException, InterruptedException {
        int keys =
                Math.ceilDiv(settings.count(Flag.KEYS), RangeLoad.LARGE_RANGE)
                        * RangeLoad.LARGE_RANGE;
        try (RangeLoad a = new RangeLoad(ours, RANGE_VALUE_BYTES);
                RangeLoad b = new RangeLoad(theirs, RANGE_VALUE_BYTES)) {
            b.growTo(keys);
            a.growTo(keys);
            b.meanMillis(RangeLoad::readLargeRange, limitWarmUp(theirs, warmUpSeconds / 2));
            a.meanMillis(RangeLoad::readLargeRange, warmUpSeconds / 2);
            return TargetFigures.largeRange(
                    keys,
                    pairs(
                            Paired.of(a, b),
                            load -> load.meanMillis(RangeLoad::readLargeRange, seconds)));
        }
    }

    private Paired<LoadMeasurement> warmUpAndPut(int keys, int valueBytes, int writers)
            throws IOException, InterruptedException {
        var both =
                Paired.of(ours, theirs)
                        .map(cluster -> new ClosedLoopLoad(cluster, keys, valueBytes));
        loads = both;
        for (ClosedLoopLoad load : both.all().reversed()) {
            load.run(PUT, writers, false, limitWarmUp(load.cluster(), warmUpSeconds / 2));
            load.compact();
        }
        return pairs(both, load -> load.run(PUT, writers, false, seconds));
    }

    private Paired<ClosedLoopLoad> warmLoads() throws IOException, InterruptedException {
        if (loads == null) {
            // etcd goes first, which also warms the load generator for Jangada's warm-up.
            ClosedLoopLoad etcd = fillAndWarmUp(theirs);
            loads = Paired.of(fillAndWarmUp(ours), etcd);
        }
        return loads;
    }

    /** The time for writing the keys counts as warm-up, up to half of it. */
    private ClosedLoopLoad fillAndWarmUp(BenchCluster cluster)
            throws IOException, InterruptedException {
        BenchOutput.progress("writing the keys of " + cluster.product.label);
        ClosedLoopLoad load = new ClosedLoopLoad(cluster, settings.count(Flag.KEYS));
        long start = System.nanoTime();
        load.fill();
        double fillSeconds = (System.nanoTime() - start) / 1e9;
        BenchOutput.progress("warming up " + cluster.product.label);
        double quarter =
                limitWarmUp(cluster, Math.max(warmUpSeconds - fillSeconds, warmUpSeconds / 2)) / 4;
        load.run(PUT, 100, false, warmsUpWatches ? 2 * quarter : 3 * quarter);
        load.run(GET, 100, false, quarter);
        if (warmsUpWatches) {
            load.run(OperationKind.WATCH, WATCHERS, false, quarter);
        }
        load.compact();
        return load;
    }

    private static double limitWarmUp(BenchCluster cluster, double seconds) {
        return cluster.product == ServerProduct.ETCD
                ? Math.min(seconds, ETCD_WARM_UP_MAX_SECONDS)
                : seconds;
    }

    private <S, T> Paired<T> pairs(Paired<S> subjects, Paired.Measurement<S, T> measurement)
            throws IOException, InterruptedException {
        return Paired.measure(
                settings.count(Flag.PAIRS),
                subjects.ours().getFirst(),
                subjects.theirs().getFirst(),
                measurement);
    }

    /** Throws if a product has lost an acknowledged write. */
    void verify() throws IOException, InterruptedException {
        for (ClosedLoopLoad load : loads == null ? List.<ClosedLoopLoad>of() : loads.all()) {
            BenchOutput.progress(
                    "verified " + load.verify() + " keys of " + load.cluster().product.label);
        }
    }
}
