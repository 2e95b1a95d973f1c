package io.jangada.bench.report;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Collects figures. Each belongs to the workload that was named last. */
public final class Figures {
    private final List<Figure> figures = new ArrayList<>();
    private String workload = "";
    private String peer = "";

    /** Begins a workload that is compared with etcd, or with nothing. */
    public Figures of(String workload) {
        return of(workload, Figure.ETCD);
    }

    public Figures of(String workload, String peer) {
        this.workload = workload;
        this.peer = peer;
        return this;
    }

    public Figures add(Metric metric, Paired<Double> values, @Nullable Target target) {
        figures.add(new Figure(workload, metric, peer, values.ours(), values.theirs(), target));
        return this;
    }

    public Figures cost(String name, String unit, Paired<Double> values, @Nullable Target target) {
        return add(Metric.cost(name, unit), values, target);
    }

    public Figures rate(String unit, Paired<LoadMeasurement> load, @Nullable Target target) {
        return add(Metric.rate(unit), load.map(LoadMeasurement::rate), target);
    }

    public Figures p50(String name, Paired<LoadMeasurement> load, @Nullable Target target) {
        return cost(name, "ms", load.map(one -> one.p50Micros() / 1e3), target);
    }

    public Figures p99(String name, Paired<LoadMeasurement> load, @Nullable Target target) {
        return cost(name, "ms", load.map(one -> one.p99Micros() / 1e3), target);
    }

    public Figures cpu(String operation, Paired<LoadMeasurement> load, @Nullable Target target) {
        return cost(
                "CPU per " + operation,
                "µs",
                load.map(LoadMeasurement::cpuMicrosPerOperation),
                target);
    }

    /** Adds a cost that has no peer. */
    public Figures alone(String name, String unit, double value, @Nullable Target target) {
        return alone(Metric.cost(name, unit), value, target);
    }

    public Figures alone(Metric metric, double value, @Nullable Target target) {
        figures.add(Figure.alone(workload, metric, value, target));
        return this;
    }

    public List<Figure> list() {
        return figures;
    }
}
