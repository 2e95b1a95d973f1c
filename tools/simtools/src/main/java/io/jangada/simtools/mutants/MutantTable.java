package io.jangada.simtools.mutants;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the results of mutants as a text table. */
public final class MutantTable {
    private static final int TITLE_MAX = 60;
    private static final List<String> HEADER =
            List.of("mutant", "inserted bug", "expected", "found", "seeds", "seconds");

    private MutantTable() {}

    /** Returns the table, a remark on each failed mutant, and the totals. */
    public static List<String> lines(List<MutantResult> rows) {
        List<List<String>> cells = new ArrayList<>();
        cells.add(HEADER);
        rows.forEach(row -> cells.add(cells(row)));
        int[] widths = new int[HEADER.size()];
        for (List<String> line : cells) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], line.get(i).length());
            }
        }
        List<String> lines = new ArrayList<>();
        cells.forEach(line -> lines.add(line(line, widths)));
        lines.add("");
        rows.stream().filter(row -> !row.isSuccess()).forEach(row -> lines.add(remark(row)));
        lines.add(totals(rows));
        return lines;
    }

    private static List<String> cells(MutantResult row) {
        String title = row.title();
        String brief = title.length() > TITLE_MAX ? title.substring(0, TITLE_MAX - 1) + "…" : title;
        List<String> cells = new ArrayList<>(List.of(row.id(), brief, row.expected()));
        cells.addAll(verdictCells(row));
        return cells;
    }

    private static List<String> verdictCells(MutantResult row) {
        boolean unmutated = row.id().equals(MutantResult.UNMUTATED);
        String mark = unmutated ? " FALSE ALARM" : row.hasUnexpectedKiller() ? " unexpected" : "";
        String seeds = String.valueOf(row.verdict().seeds());
        return switch (row.verdict()) {
            case MutantVerdict.Killed killed ->
                    List.of(killed.invariant() + mark, seeds, seconds(killed.nanos()));
            case MutantVerdict.Survived survived ->
                    List.of(unmutated ? "nothing" : "SURVIVED", seeds, seconds(survived.nanos()));

            case MutantVerdict.Broken ignored -> List.of("BROKEN", "", "");
        };
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.1f", nanos / 1e9);
    }

    /** Pads the cells; numbers are right-aligned. */
    private static String line(List<String> cells, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            String blanks = " ".repeat(widths[i] - cells.get(i).length());
            line.append(i == 0 ? "" : "  ");
            line.append(i < 4 ? cells.get(i) + blanks : blanks + cells.get(i));
        }
        return line.toString().stripTrailing();
    }

    private static String remark(MutantResult row) {
        return switch (row.verdict()) {
            case MutantVerdict.Killed killed ->
                    "false alarm in " + row.title() + ": " + killed.message();
            case MutantVerdict.Survived ignored -> row.id() + " SURVIVED: " + row.title();

            case MutantVerdict.Broken broken -> row.id() + " is broken: " + broken.message();
        };
    }

    private static String totals(List<MutantResult> rows) {
        List<MutantVerdict> verdicts =
                rows.stream()
                        .filter(row -> !row.id().equals(MutantResult.UNMUTATED))
                        .map(MutantResult::verdict)
                        .toList();
        long[] seeds =
                verdicts.stream()
                        .filter(MutantVerdict.Killed.class::isInstance)
                        .mapToLong(MutantVerdict::seeds)
                        .sorted()
                        .toArray();
        long broken = verdicts.stream().filter(MutantVerdict.Broken.class::isInstance).count();
        return "%d of %d killed, %d survived, %d broken; seeds to kill: median %d, maximum %d"
                .formatted(
                        seeds.length,
                        verdicts.size(),
                        verdicts.size() - seeds.length - broken,
                        broken,
                        seeds.length == 0 ? 0 : seeds[seeds.length / 2],
                        seeds.length == 0 ? 0 : seeds[seeds.length - 1]);
    }
}
