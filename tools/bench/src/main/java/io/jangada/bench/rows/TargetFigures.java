package io.jangada.bench.rows;

import static io.jangada.bench.report.Target.Bound.ABOVE;
import static io.jangada.bench.report.Target.Bound.AT_LEAST;
import static io.jangada.bench.report.Target.Bound.AT_MOST;
import static io.jangada.bench.report.Target.Bound.BELOW;

import io.jangada.bench.cluster.ThreadUsage.Stage;
import io.jangada.bench.library.LibraryBench.InFlightResult;
import io.jangada.bench.library.SubscriberBench.SubscriberCost;
import io.jangada.bench.library.TimerBench.TimerCost;
import io.jangada.bench.load.ClosedLoopLoad.OperationKind;
import io.jangada.bench.load.KubernetesLoad.KubernetesMeasurement;
import io.jangada.bench.load.SteadyWriter.SteadyMeasurement;
import io.jangada.bench.load.WatchLoad.WatchMeasurement;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.Metric;
import io.jangada.bench.report.Paired;
import io.jangada.bench.report.Statistics;
import io.jangada.bench.report.Target;
import io.jangada.bench.scenario.CallBench;
import io.jangada.bench.scenario.CapacityBench;
import io.jangada.bench.scenario.CatchUpBench;
import io.jangada.bench.scenario.ClusterBench.WorkloadResult;
import io.jangada.bench.scenario.FailoverBench.FailoverPauses;
import io.jangada.bench.scenario.FailoverBench.FailoverResult;
import io.jangada.bench.scenario.FirstCallsBench.FirstCalls;
import io.jangada.bench.scenario.LargeStoreBench.StoreCost;
import io.jangada.bench.scenario.StandbyBench;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns measurements into the figures that are reported. All performance targets are stated here.
 */
final class TargetFigures {
    static final String ETCD = "etcd";

    /** The start of the name of a figure that gives one stage of the CPU time. */
    static final String STAGE = "of which ";

    private static final double MIB = 1 << 20;

    /** Restarts of a few seconds vary by about this factor from one run to the next. */
    private static final Target NOT_GROWING = AT_MOST.ratio(1.25);

    private static final Set<String> BULK_READS = Set.of("list", "hashkv", "snapshot");

    private final List<Figure> figures = new ArrayList<>();
    private final String workload;
    private final String peer;

    private TargetFigures(String workload, String peer) {
        this.workload = workload;
        this.peer = peer;
    }

    static List<Figure> start(
            double seconds, Paired<LoadMeasurement> load, Paired<Double> readyCpuSeconds) {
        String length = BigDecimal.valueOf(seconds).stripTrailingZeros().toPlainString();
        return new TargetFigures("First " + length + " s after a restart, 100 writers", ETCD)
                .rate("puts/s", load, AT_LEAST.ratio(1.2))
                .p99("p99", load, AT_MOST.ratio(1))
                .add(Metric.cost("CPU until ready", "s"), readyCpuSeconds, AT_MOST.value(1))
                .figures;
    }

    /**
     * Counts the puts that succeed, because a ratio of failures has no value when there are none.
     */
    static List<Figure> rollingRestart(Paired<SteadyMeasurement> load) {
        return new TargetFigures("A rolling restart at half of etcd's peak", ETCD)
                .add(
                        Metric.cost("p99", "ms"),
                        load.map(one -> one.p99Micros() / 1e3),
                        AT_MOST.ratio(1))
                .add(
                        new Metric("successful puts", "per million", true),
                        load.map(one -> 1e6 - 1e6 * one.failed() / one.sent()),
                        AT_LEAST.ratio(1))
                .figures;
    }

    static List<Figure> floor(Paired<Double> medianMillis) {
        return new TargetFigures("A put", "one fsync and round trip")
                .add(Metric.cost("p50", "ms"), medianMillis, null)
                .figures;
    }

    static List<Figure> oneClient(
            OperationKind kind,
            Paired<LoadMeasurement> atLeader,
            Paired<LoadMeasurement> atFollower) {
        boolean isPut = kind == OperationKind.PUT;
        Target target = AT_MOST.ratio(isPut ? 0.7 : 0.69);
        return new TargetFigures("One client, " + kind.label, ETCD)
                .p50("p50 at the leader", atLeader, target)
                .p50("p50 at a follower", atFollower, target)
                .p99("p99 at the leader", atLeader, isPut ? AT_MOST.ratio(1) : null)
                .p99("p99 at a follower", atFollower, isPut ? AT_MOST.ratio(1) : null)
                .figures;
    }

    static List<Figure> manyClients(OperationKind kind, int clients, Paired<LoadMeasurement> load) {
        boolean isPut = kind == OperationKind.PUT;

        double getCpu = clients < 1000 ? 0.45 : 0.35;
        return new TargetFigures(TargetTable.number(clients) + " clients, " + kind.label, ETCD)
                .rate(kind.label + "s/s", load, AT_LEAST.ratio(isPut ? 2.2 : 2))
                .p99("p99", load, null)
                .cpu(kind.label, load, AT_MOST.ratio(isPut ? 0.4 : getCpu))
                .figures;
    }

    static List<Figure> watch(Paired<WatchMeasurement> load) {
        return new TargetFigures("1,000 watchers, 1,000 puts/s", ETCD)
                .p99("event p99", load.map(WatchMeasurement::events), BELOW.ratio(1))
                .p50("put p50", load.map(WatchMeasurement::puts), AT_MOST.ratio(1))
                .figures;
    }

    /**
     * Compares the medians, because the pauses of two kills have nothing in common that pairs them.
     */
    static List<Figure> failover(FailoverResult result) {
        Paired<Double> timeouts =
                Paired.of(result.ours(), result.theirs())
                        .map(kills -> Statistics.median(kills, FailoverPauses::killed))
                        .map(millis -> millis / result.electionMillis());
        return new TargetFigures("The leader is killed", ETCD)
                .add(
                        Metric.cost("median pause", "election timeouts"),
                        timeouts,
                        AT_MOST.value(1.0 / 3))
                .figures;
    }

    static List<Figure> idle(Paired<Double> cpuMillisPerSecond, Paired<Double> residentMebibytes) {
        return new TargetFigures("An idle member", ETCD)
                .add(Metric.cost("CPU", "ms/s"), cpuMillisPerSecond, AT_MOST.ratio(1))
                .add(Metric.cost("resident memory", "MiB"), residentMebibytes, AT_MOST.ratio(5))
                .figures;
    }

    static List<Figure> cli(Paired<Double> cpuSeconds) {
        return new TargetFigures("jangada get", "etcdctl")
                .add(Metric.cost("CPU", "s"), cpuSeconds, AT_MOST.value(0.3))
                .figures;
    }

    static List<Figure> library(List<InFlightResult> results) {
        TargetFigures library = new TargetFigures("The library", "jraft");
        for (InFlightResult result : results) {
            library.add(
                    new Metric(
                            BenchOutput.format("%,d in flight", result.inFlight()),
                            "entries/s",
                            true),
                    result.pairs().map(LoadMeasurement::rate),
                    result.inFlight() == 1 ? ABOVE.ratio(1) : AT_LEAST.ratio(2));
        }
        return library.figures;
    }

    static List<Figure> embedded(String api, List<InFlightResult> results) {
        List<Figure> figures = new ArrayList<>();
        for (InFlightResult result : results) {
            String workload = BenchOutput.format("%s, %,d in flight", api, result.inFlight());
            Target target = result.inFlight() == 1 ? null : AT_LEAST.ratio(2);
            figures.addAll(
                    new TargetFigures(workload, "jraft")
                            .rate("commands/s", result.pairs(), target)
                            .p99("p99", result.pairs(), null)
                            .cpu("command", result.pairs(), null)
                            .figures);
        }
        return figures;
    }

    static List<Figure> timers(SortedMap<Integer, TimerCost> bySize) {
        List<Figure> figures = new ArrayList<>();
        bySize.forEach((size, cost) ->
                figures.addAll(
                        new TargetFigures(BenchOutput.format("%,d pending timers", size), "none")
                                .rate("commands/s", cost.commands(), null)
                                .p99("command p99", cost.commands(), null)
                                .alone(Metric.cost("heap per timer", "bytes"), cost.heapBytes())
                                .alone(
                                        Metric.cost("lateness of one timer", "ms"),
                                        cost.latenessMillis())
                                .alone(Metric.cost("snapshot", "s"), cost.snapshotSeconds())
                                .alone(Metric.cost("all fire at once", "s"), cost.fireSeconds())
                                .figures));
        return figures;
    }

    static List<Figure> subscribers(SortedMap<Integer, SubscriberCost> bySize) {
        List<Figure> figures = new ArrayList<>();
        bySize.forEach((size, cost) ->
                figures.addAll(
                        new TargetFigures(BenchOutput.format("%,d subscribers", size), "none")
                                .rate("commands/s", cost.commands(), null)
                                .alone(
                                        Metric.cost("event p99 under that load", "ms"),
                                        cost.loaded().p99Millis())
                                .alone(
                                        Metric.cost("event p50 without it", "ms"),
                                        cost.steady().p50Millis())
                                .alone(
                                        Metric.cost("event p99 without it", "ms"),
                                        cost.steady().p99Millis())
                                .alone(
                                        new Metric("a burst", "deliveries/s", true),
                                        cost.burstRate())
                                .figures));
        return figures;
    }

    static List<Figure> kubernetes(Paired<KubernetesMeasurement> load) {
        Paired<LoadMeasurement> updates = load.map(KubernetesMeasurement::updates);
        return new TargetFigures("Kubernetes-shaped, over TLS", ETCD)
                .rate("updates/s", updates, AT_LEAST.ratio(2))
                .p99("update p99", updates, null)
                .p50("list p50", load.map(KubernetesMeasurement::lists), null)
                .p99("event p99", load.map(KubernetesMeasurement::events), null)
                .cpu("update", updates, null)
                .figures;
    }

    static List<Figure> tls(Paired<LoadMeasurement> load) {
        return puts("100 writers over mutual TLS", load, 2);
    }

    static List<Figure> logins(Paired<LoadMeasurement> load) {
        return puts("100 writers that are logged in", load, 1.8);
    }

    static List<Figure> fiveMembers(Paired<LoadMeasurement> load) {
        return puts("Five members, 100 writers", load, 1.4);
    }

    static List<Figure> largeValues(Paired<LoadMeasurement> load) {
        return puts("64 KiB values, 10 writers", load, 1.1);
    }

    static List<Figure> backup(Paired<LoadMeasurement> load) {
        return new TargetFigures("100 writers with a continuous backup", "none")
                .rate("puts/s", load, AT_LEAST.ratio(0.9))
                .p99("p99", load, null)
                .cpu("put", load, null)
                .figures;
    }

    static List<Figure> largeRange(int keys, Paired<Double> millis) {
        return new TargetFigures(BenchOutput.format("1,000 values of 2 KiB among %,d", keys), ETCD)
                .add(Metric.cost("one read", "ms"), millis, AT_MOST.ratio(0.5))
                .figures;
    }

    static List<Figure> calls(List<CallBench.Result> results) {
        return results.stream()
                .flatMap(call ->
                        new TargetFigures(call.description(), ETCD)
                                        .add(
                                                Metric.cost(call.name(), "ms"),
                                                call.millis(),
                                                AT_MOST.ratio(
                                                        BULK_READS.contains(call.name()) ? 0.5 : 1))
                                        .figures
                                        .stream())
                .toList();
    }

    /** Returns the geometric mean of the ratios of the calls, and that of the commands. */
    static List<Figure> geometricMeans(List<Figure> calls) {
        Map<String, Double> meanLogarithms =
                calls.stream()
                        .collect(
                                Collectors.groupingBy(
                                        call ->
                                                call.metric().name().startsWith("cmd-")
                                                        ? "commands"
                                                        : "calls",
                                        TreeMap::new,
                                        Collectors.averagingDouble(
                                                call -> Math.log(call.ratio()))));
        return meanLogarithms.entrySet().stream()
                .map(kind ->
                        Figure.alone(
                                "The geometric mean",
                                Metric.cost(kind.getKey(), "of etcd's time"),
                                Math.exp(kind.getValue()),
                                AT_MOST.value(0.5)))
                .toList();
    }

    /** {@code older} is empty without a baseline. */
    static List<Figure> firstCalls(
            List<FirstCalls> ours, List<FirstCalls> etcd, List<FirstCalls> older) {
        return concat(
                firstCalls("A new member", ETCD, new Paired<>(ours, etcd), null),
                older.isEmpty()
                        ? List.of()
                        : firstCalls(
                                "The same",
                                "the baseline",
                                new Paired<>(ours, older),
                                AT_MOST.ratio(1)));
    }

    private static List<Figure> firstCalls(
            String workload, String peer, Paired<FirstCalls> calls, @Nullable Target target) {
        return new TargetFigures(workload, peer)
                .cost("first transaction", "ms", calls, FirstCalls::transactionMillis, target)
                .cost("first watch", "ms", calls, FirstCalls::watchMillis, target)
                .figures;
    }

    /** Appends Jangada's CPU time by stage to {@code figures}, whose last one is the total. */
    static List<Figure> withStages(List<Figure> figures, Map<Stage, Double> micros) {
        List<Figure> all = new ArrayList<>(figures);
        micros.forEach((stage, value) ->
                all.add(
                        Figure.alone(
                                figures.getLast().workload(),
                                Metric.cost(STAGE + stage.label, "µs"),
                                value,
                                null)));
        return all;
    }

    static List<Figure> workloads(List<WorkloadResult> results) {
        return results.stream()
                .flatMap(result ->
                        load(
                                result.row().label(),
                                ETCD,
                                "operations/s",
                                "operation",
                                result.pairs()))
                .toList();
    }

    private static Stream<Figure> load(
            String workload,
            String peer,
            String unit,
            String operation,
            Paired<LoadMeasurement> load) {
        return new TargetFigures(workload, peer)
                        .rate(unit, load, null)
                        .p50("p50", load, null)
                        .p99("p99", load, null)
                        .cpu(operation, load, null)
                        .figures
                        .stream();
    }

    static List<Figure> store(long keys, Paired<StoreCost> costs) {
        return new TargetFigures(BenchOutput.format("%,d keys of 1 KiB", keys), ETCD)
                .cost(
                        "resident memory",
                        "MiB",
                        costs,
                        cost -> cost.residentBytes() / MIB,
                        AT_MOST.ratio(2))
                .cost(
                        "after a restart",
                        "MiB",
                        costs,
                        cost -> cost.restartedBytes() / MIB,
                        AT_MOST.ratio(2))
                .cost(
                        "without mapped files",
                        "MiB",
                        costs,
                        cost -> cost.anonymousBytes() / MIB,
                        null)
                .cost("disk", "MiB", costs, cost -> cost.diskBytes() / MIB, AT_MOST.ratio(1))
                .restarts(costs, AT_MOST.ratio(0.5))
                .cost("join", "s", costs, StoreCost::joinSeconds, AT_MOST.ratio(1))
                .figures;
    }

    static List<Figure> storeGrowth(int scale, Paired<StoreCost> costs) {
        return new TargetFigures("Jangada with " + scale + " times the keys", "itself")
                .cost(
                        "resident memory",
                        "MiB",
                        costs,
                        cost -> cost.residentBytes() / MIB,
                        NOT_GROWING)
                .restarts(costs, NOT_GROWING)
                .figures;
    }

    static List<Figure> pause(long keys, double fromEtcdMillis, double fromJangadaMillis) {
        String workload = BenchOutput.format("Writes pause at a promotion with %,d keys", keys);
        Target target = AT_MOST.value(1000);
        return List.of(
                Figure.alone(workload, Metric.cost("from etcd", "ms"), fromEtcdMillis, target),
                Figure.alone(
                        workload, Metric.cost("from Jangada", "ms"), fromJangadaMillis, target));
    }

    static List<Figure> catchUp(long keys, CatchUpBench.CatchUp measured) {
        String workload = BenchOutput.format("A standby catches up on %,d puts", keys);
        TargetFigures puts =
                new TargetFigures(workload, "the time before")
                        .add(
                                Metric.cost("mean put to etcd", "ms"),
                                Paired.of(measured.duringMillis(), measured.beforeMillis()),
                                AT_MOST.ratio(1.5));
        puts.figures.add(
                Figure.alone(
                        workload,
                        Metric.cost("start and catch-up", "s"),
                        measured.seconds(),
                        null));
        return puts.figures;
    }

    /** A standby that keeps up still lacks the puts that are on their way at the end. */
    static List<Figure> standby(
            StandbyBench.Following load, long keys, StandbyBench.Migration migration) {
        String following = "A standby at half of etcd's peak";
        String moving = BenchOutput.format("%,d keys move from etcd", keys);
        TargetFigures rates =
                new TargetFigures(following, "the offered load")
                        .add(
                                new Metric("applied by the standby", "puts/s", true),
                                Paired.of(load.standbyRate(), load.offeredRate()),
                                AT_LEAST.ratio(0.98))
                        .add(
                                new Metric("applied by etcd", "puts/s", true),
                                Paired.of(load.sourceRate(), load.offeredRate()),
                                null);
        rates.figures.add(
                Figure.alone(
                        following, Metric.cost("lag at the end", "ms"), load.lagMillis(), null));
        TargetFigures times =
                new TargetFigures(moving, "snapshot and restore")
                        .add(
                                Metric.cost("planned promotion", "s"),
                                Paired.of(migration.promotionSeconds(), migration.restoreSeconds()),
                                AT_MOST.ratio(0.2));
        times.figures.add(
                Figure.alone(
                        moving, Metric.cost("first copy", "s"), migration.copySeconds(), null));
        return concat(rates.figures, times.figures);
    }

    static List<Figure> capacity(long keys, List<CapacityBench.Step> steps) {
        List<Figure> figures = new ArrayList<>();
        for (CapacityBench.Step step : steps) {
            String workload = BenchOutput.format("%,d keys: %s", keys, step.name());
            figures.add(Figure.alone(workload, Metric.cost("time", "s"), step.seconds(), null));
            figures.add(
                    Figure.alone(
                            workload,
                            Metric.cost("peak resident memory", "MiB"),
                            step.peakBytes() / MIB,
                            null));
            figures.add(
                    Figure.alone(
                            workload, Metric.cost("disk", "MiB"), step.diskBytes() / MIB, null));
        }
        return figures;
    }

    private static List<Figure> concat(List<Figure> first, List<Figure> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private TargetFigures restarts(Paired<StoreCost> costs, Target target) {
        return cost("restart of a member", "s", costs, StoreCost::memberRestartSeconds, target)
                .cost("restart of all three", "s", costs, StoreCost::clusterRestartSeconds, target);
    }

    private <T> TargetFigures cost(
            String name,
            String unit,
            Paired<T> results,
            ToDoubleFunction<T> value,
            @Nullable Target target) {
        return add(Metric.cost(name, unit), results.map(value::applyAsDouble), target);
    }

    private static List<Figure> puts(
            String workload, Paired<LoadMeasurement> load, double rateRatio) {
        return new TargetFigures(workload, ETCD)
                .rate("puts/s", load, AT_LEAST.ratio(rateRatio))
                .p99("p99", load, null)
                .cpu("put", load, null)
                .figures;
    }

    private TargetFigures rate(String unit, Paired<LoadMeasurement> load, @Nullable Target target) {
        return add(Metric.rate(unit), load.map(LoadMeasurement::rate), target);
    }

    private TargetFigures p50(String name, Paired<LoadMeasurement> load, @Nullable Target target) {
        return add(Metric.cost(name, "ms"), load.map(one -> one.p50Micros() / 1e3), target);
    }

    private TargetFigures p99(String name, Paired<LoadMeasurement> load, @Nullable Target target) {
        return add(Metric.cost(name, "ms"), load.map(one -> one.p99Micros() / 1e3), target);
    }

    private TargetFigures cpu(
            String operation, Paired<LoadMeasurement> load, @Nullable Target target) {
        return add(
                Metric.cost("CPU per " + operation, "µs"),
                load.map(LoadMeasurement::cpuMicrosPerOperation),
                target);
    }

    private TargetFigures alone(Metric metric, double value) {
        figures.add(Figure.alone(workload, metric, value, null));
        return this;
    }

    private TargetFigures add(Metric metric, Paired<Double> values, @Nullable Target target) {
        figures.add(new Figure(workload, metric, peer, values.ours(), values.theirs(), target));
        return this;
    }
}
