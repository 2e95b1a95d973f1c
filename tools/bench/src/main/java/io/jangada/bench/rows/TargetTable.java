package io.jangada.bench.rows;

import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Target;

import java.util.List;
import java.util.function.Function;

/** Formats figures as a Markdown table. */
public final class TargetTable {

    /** A column: its title, whether it is aligned as a number, and the text of a figure's cell. */
    private record Column(String title, boolean isNumber, Function<Figure, String> cell) {}

    private static final Column OURS =
            new Column("Jangada", true, figure -> number(figure.ourMedian()));
    private static final Column PEER =
            new Column(
                    "Peer", true, figure -> figure.hasPeer() ? number(figure.theirMedian()) : "");
    private static final Column RATIO = new Column("Ratio", true, TargetTable::ratio);
    private static final Column RANGE = new Column("Range", false, TargetTable::range);

    /** Returns all figures, each with its target. */
    public static String markdown(List<Figure> figures) {
        return table(
                figures,
                List.of(
                        OURS,
                        PEER,
                        RATIO,
                        RANGE,
                        new Column("Target", false, TargetTable::target),
                        new Column("Result", false, TargetTable::result)));
    }

    /** Returns the table for the manual, which also leaves out the stages of the CPU time. */
    public static String withoutTargets(List<Figure> figures) {
        return table(
                figures.stream()
                        .filter(figure -> !figure.metric().name().startsWith(TargetFigures.STAGE))
                        .toList(),
                figures.stream().anyMatch(Figure::hasPeer)
                        ? List.of(OURS, PEER, RATIO, RANGE)
                        : List.of(OURS));
    }

    /** Returns figures whose peer is etcd, and says which product is ahead in each. */
    public static String summary(List<Figure> figures) {
        return table(
                figures,
                List.of(
                        OURS,
                        new Column("etcd", true, PEER.cell),
                        RATIO,
                        RANGE,
                        new Column("Ahead", false, TargetTable::ahead)));
    }

    private static String table(List<Figure> figures, List<Column> columns) {
        StringBuilder table = new StringBuilder("| Workload | Figure |");
        columns.forEach(column -> table.append(' ').append(column.title).append(" |"));
        table.append("\n|---|---|");
        columns.forEach(column -> table.append(column.isNumber ? "--:|" : "---|"));
        String previous = "";
        for (Figure figure : figures) {
            table.append("\n| ").append(figure.workload().equals(previous) ? "" : heading(figure));
            table.append(" | ")
                    .append(figure.metric().name())
                    .append(", ")
                    .append(figure.metric().unit())
                    .append(" |");
            columns.forEach(
                    column -> table.append(' ').append(column.cell.apply(figure)).append(" |"));
            previous = figure.workload();
        }
        return table + "\n";
    }

    private static String range(Figure figure) {
        double[] ratios = figure.hasPeer() ? figure.ratios() : new double[0];
        return ratios.length <= 1
                ? ""
                : number(ratios[0]) + " to " + number(ratios[ratios.length - 1]);
    }

    private static String target(Figure figure) {
        Target target = figure.target();
        return target == null ? "" : target.describe(figure.metric().unit());
    }

    private static String result(Figure figure) {
        return figure.target() == null ? "" : figure.missesTarget() ? "**missed**" : "met";
    }

    private static String ahead(Figure figure) {
        return figure.isLevel() ? "neither" : figure.advantage() > 1 ? "Jangada" : "etcd";
    }

    private static String ratio(Figure figure) {
        return !figure.hasPeer() ? "" : figure.isLevel() ? "level" : number(figure.ratio());
    }

    /** Returns the workload, with its peer unless that is etcd. */
    static String heading(Figure figure) {
        return !figure.hasPeer() || figure.peer().equals(Figure.ETCD)
                ? figure.workload()
                : figure.workload() + ", beside " + figure.peer();
    }

    /** Formats a positive number with two to three significant digits, or as a whole number. */
    static String number(double value) {
        return BenchOutput.format(
                value >= 100 ? "%,.0f" : value >= 10 ? "%.1f" : value >= 0.1 ? "%.2f" : "%.3f",
                value);
    }
}
