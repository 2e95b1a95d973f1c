package io.jangada.bench.rows;

import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Target;

import java.util.List;

/** Formats figures as a Markdown table. */
public final class TargetTable {
    private TargetTable() {}

    public static String markdown(List<Figure> figures) {
        StringBuilder table = new StringBuilder();
        table.append("| Workload | Figure | Jangada | Peer | Ratio | Range | Target | Result |\n");
        table.append("|---|---|--:|--:|--:|---|---|---|\n");
        String previous = "";
        for (Figure figure : figures) {
            Target target = figure.target();
            double[] ratios = figure.hasPeer() ? figure.ratios() : new double[0];
            List<String> cells =
                    List.of(
                            figure.workload().equals(previous) ? "" : heading(figure),
                            figure.metric().name() + ", " + figure.metric().unit(),
                            number(figure.ourMedian()),
                            figure.hasPeer() ? number(figure.theirMedian()) : "",
                            figure.hasPeer() ? ratio(figure) : "",
                            ratios.length <= 1
                                    ? ""
                                    : number(ratios[0])
                                            + " to "
                                            + number(ratios[ratios.length - 1]),
                            target == null ? "" : target.describe(figure.metric().unit()),
                            target == null ? "" : figure.missesTarget() ? "**missed**" : "met");
            table.append("| ").append(String.join(" | ", cells)).append(" |\n");
            previous = figure.workload();
        }
        return table.toString();
    }

    private static String ratio(Figure figure) {
        return figure.isLevel() ? "level" : number(figure.ratio());
    }

    /** Returns the workload, with its peer unless that is etcd. */
    static String heading(Figure figure) {
        return !figure.hasPeer() || figure.peer().equals(TargetFigures.ETCD)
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
