package io.jangada.bench.targets;

import static io.jangada.bench.report.Target.Bound.ABOVE;
import static io.jangada.bench.report.Target.Bound.AT_LEAST;
import static io.jangada.bench.report.Target.Bound.AT_MOST;
import static io.jangada.bench.report.Target.Bound.BELOW;

import io.jangada.bench.library.LibraryReport.InFlightResult;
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
import io.jangada.bench.scenario.FailoverBench.FailoverPauses;
import io.jangada.bench.scenario.FailoverBench.FailoverResult;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns measurements into the figures that are reported. All performance targets are stated here.
 */
final class TargetFigures {
    static final String ETCD = "etcd";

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
                .rate("puts/s", load, AT_LEAST.ratio(0.75))
                .p99("p99", load, AT_MOST.ratio(2))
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
        Target target = AT_MOST.ratio(kind == OperationKind.PUT ? 0.75 : 0.69);
        return new TargetFigures("One client, " + kind.label, ETCD)
                .p50("p50 at the leader", atLeader, target)
                .p50("p50 at a follower", atFollower, target)
                .figures;
    }

    static List<Figure> manyClients(OperationKind kind, int clients, Paired<LoadMeasurement> load) {
        boolean isPut = kind == OperationKind.PUT;
        double putRate = clients < 1000 ? 2 : 2.5;
        double putCpu = clients < 1000 ? 0.4 : 0.3;
        return new TargetFigures(TargetTable.number(clients) + " clients, " + kind.label, ETCD)
                .rate(kind.label + "s/s", load, isPut ? AT_LEAST.ratio(putRate) : null)
                .p99("p99", load, null)
                .cpu(kind.label, load, AT_MOST.ratio(isPut ? putCpu : 0.35))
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

    static List<Figure> kubernetes(Paired<KubernetesMeasurement> load) {
        Paired<LoadMeasurement> updates = load.map(KubernetesMeasurement::updates);
        return new TargetFigures("Kubernetes-shaped, over TLS", ETCD)
                .rate("updates/s", updates, AT_LEAST.ratio(1.25))
                .p99("update p99", updates, null)
                .p50("list p50", load.map(KubernetesMeasurement::lists), null)
                .p99("event p99", load.map(KubernetesMeasurement::events), null)
                .cpu("update", updates, null)
                .figures;
    }

    static List<Figure> tls(Paired<LoadMeasurement> load) {
        return puts("100 writers over mutual TLS", load, 2);
    }

    static List<Figure> fiveMembers(Paired<LoadMeasurement> load) {
        return puts("Five members, 100 writers", load, 1.5);
    }

    static List<Figure> largeValues(Paired<LoadMeasurement> load) {
        return puts("64 KiB values, 10 writers", load, 1.25);
    }

    static List<Figure> backup(Paired<LoadMeasurement> load) {
        return new TargetFigures("100 writers with a continuous backup", "none")
                .rate("puts/s", load, AT_LEAST.ratio(0.9))
                .p99("p99", load, null)
                .cpu("put", load, null)
                .figures;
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

    private TargetFigures add(Metric metric, Paired<Double> values, @Nullable Target target) {
        figures.add(new Figure(workload, metric, peer, values.ours(), values.theirs(), target));
        return this;
    }
}
