package io.jangada.bench.rows;

import io.jangada.bench.report.Figure;

import java.util.List;
import java.util.Locale;

/**
 * Draws figures as a self-contained SVG: one horizontal bar each, on a logarithmic scale of how
 * many times better than the peer Jangada is. The chart has its own opaque background, so it is
 * readable on any page. A bar's side and its label say what its colour says.
 */
public final class RatioChart {
    private static final int WIDTH = 840;
    private static final int MARGIN = 16;
    private static final int METRIC_RIGHT = 404;
    private static final int PLOT_LEFT = 420;
    private static final int PLOT_RIGHT = 720;
    private static final int VALUE_LEFT = 736;
    private static final int TOP = 88;
    private static final int LINE_HEIGHT = 18;
    private static final int BAR_HEIGHT = 10;
    private static final int GROUP_GAP = 8;
    private static final int LABELLED_TICKS_MAX = 9;

    private static final String INK = "#1f2328";
    private static final String MUTED = "#59636e";
    private static final String GRID = "#d8dee4";
    private static final String BETTER = "#2a78d6";
    private static final String WORSE = "#d9662b";

    private final StringBuilder svg = new StringBuilder();

    /** The ends of the scale, as powers of two. */
    private final int lowest;

    private final int highest;

    private RatioChart(List<Figure> figures) {
        double least = 0.5;
        double most = 2;
        for (Figure figure : figures) {
            least = Math.min(least, figure.advantage());
            most = Math.max(most, figure.advantage());
        }
        lowest = (int) Math.floor(log2(least));
        highest = (int) Math.ceil(log2(most));
    }

    public static String svg(List<Figure> figures) {
        return new RatioChart(figures).draw(figures);
    }

    private String draw(List<Figure> figures) {
        long groups = figures.stream().map(Figure::workload).distinct().count();
        long bottom = TOP + (long) figures.size() * LINE_HEIGHT + groups * GROUP_GAP;
        long height = bottom + 32;
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %d %d'"
                        + " role='img' font-family='Helvetica, Arial, sans-serif' font-size='12'>",
                WIDTH, height, WIDTH, height);
        add("<title>How many times better or worse Jangada is than etcd</title>");
        add("<rect width='%d' height='%d' rx='6' fill='#ffffff'/>", WIDTH, height);
        add(
                "<text x='%d' y='26' font-size='15' font-weight='bold' fill='%s'>Jangada beside"
                        + " etcd</text>",
                MARGIN, INK);
        text(
                MARGIN,
                45,
                "start",
                MUTED,
                "Better is a higher rate, or less time, CPU or memory. The scale is logarithmic.");
        drawScale(bottom);
        int y = TOP;
        String previous = "";
        for (Figure figure : figures) {
            if (!figure.workload().equals(previous)) {
                add(
                        "<line x1='%d' y1='%d' x2='%d' y2='%d' stroke='%s'/>",
                        MARGIN, y, WIDTH - MARGIN, y, GRID);
                y += GROUP_GAP;
                add(
                        "<text x='%d' y='%d' font-weight='bold' fill='%s'>%s</text>",
                        MARGIN, y + 9, INK, escape(TargetTable.heading(figure)));
            }
            drawFigure(figure, y);
            y += LINE_HEIGHT;
            previous = figure.workload();
        }
        add("</svg>");
        return svg.toString();
    }

    private void drawScale(long bottom) {
        text(x(1) - 8, TOP - 22, "end", INK, "← worse");
        text(x(1) + 8, TOP - 22, "start", INK, "better →");
        int step = Math.ceilDiv(highest - lowest + 1, LABELLED_TICKS_MAX);
        for (int power = lowest; power <= highest; power++) {
            double x = x(Math.pow(2, power));
            add(
                    "<line x1='%.1f' y1='%d' x2='%.1f' y2='%d' stroke='%s'/>",
                    x, TOP, x, bottom, power == 0 ? MUTED : GRID);
            if (power % step == 0) {
                String label = power == 0 ? "same" : (1L << Math.abs(power)) + "×";
                text(x, TOP - 6, "middle", MUTED, label);
                text(x, bottom + 16, "middle", MUTED, label);
            }
        }
    }

    private void drawFigure(Figure figure, int y) {
        double advantage = figure.advantage();
        boolean isBetter = advantage >= 1;
        text(METRIC_RIGHT, y + 9, "end", INK, figure.metric().name());
        add(
                "<rect class='bar' x='%.1f' y='%d' width='%.1f' height='%d' fill='%s'/>",
                Math.min(x(1), x(advantage)),
                y,
                Math.abs(x(advantage) - x(1)),
                BAR_HEIGHT,
                figure.isLevel() ? MUTED : isBetter ? BETTER : WORSE);
        text(
                VALUE_LEFT,
                y + 9,
                "start",
                INK,
                figure.isLevel()
                        ? "level"
                        : isBetter
                                ? TargetTable.number(advantage) + "× better"
                                : TargetTable.number(1 / advantage) + "× worse");
    }

    private double x(double advantage) {
        return PLOT_LEFT
                + (PLOT_RIGHT - PLOT_LEFT) * (log2(advantage) - lowest) / (highest - lowest);
    }

    private static double log2(double value) {
        return Math.log(value) / Math.log(2);
    }

    private void text(double x, long y, String anchor, String colour, String text) {
        add(
                "<text x='%.1f' y='%d' text-anchor='%s' fill='%s'>%s</text>",
                x, y, anchor, colour, escape(text));
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private void add(String format, Object... arguments) {
        svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }
}
