package io.jangada.simtools;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and updates the text of the scoreboard page. Each fault row is a table line with its pass
 * or fail result in the second column and its figures in the fifth. Each {@link TestQualityMetric}
 * is a list item with its value after the colon. Rows are named by number; a simulated row that
 * also runs with real processes has a second line, such as {@code 9P}.
 */
final class ScoreboardPage {
    static final String FILE = "docs/reference/scoreboard.md";
    static final String NOT_MEASURED = "not measured";
    static final String NOT_RUN = "not run";

    private static final String ROW_CELLS =
            " \\|(?<result>[^|]*)(?<criteria>\\|[^|]*\\|[^|]*\\|)(?<now>[^|]*)(?<command>\\|[^|]*\\|)";

    private final String text;

    ScoreboardPage(String text) {
        this.text = text;
    }

    private Matcher find(String row) {
        return find("\\| " + row + ROW_CELLS, "row " + row);
    }

    private Matcher find(TestQualityMetric metric) {
        return find(
                "(?<label>- " + Pattern.quote(metric.label()) + ": )(.*)",
                "line for " + metric.label());
    }

    private Matcher find(String line, String description) {
        Matcher matcher = Pattern.compile("(?m)^" + line + "$").matcher(text);
        if (!matcher.find()) {
            throw new IllegalStateException(FILE + " has no " + description);
        }
        return matcher;
    }

    /** Returns the figures that the page shows for this row. */
    String figures(String row) {
        return find(row).group("now").strip();
    }

    /** The command that the page names for this row. */
    String command(String row) {
        return find(row).group("command").replace("|", "").strip();
    }

    /** Returns the text of the page with this row's result and figures replaced. */
    String with(String row, boolean passed, String figures) {
        String replacement =
                "| %s | %s ${criteria} %s ${command}"
                        .formatted(row, result(passed), Matcher.quoteReplacement(figures));
        return find(row).replaceFirst(replacement);
    }

    /** The row's entry in the pass/fail column. */
    String result(String row) {
        return find(row).group("result").strip();
    }

    static String result(boolean passed) {
        return passed ? "pass" : "**fail**";
    }

    /** Returns the value that the page shows for this metric. */
    String figures(TestQualityMetric metric) {
        return find(metric).group(2);
    }

    /** Returns the text of the page with this metric's value replaced. */
    String with(TestQualityMetric metric, String figures) {
        return find(metric).replaceFirst("${label}" + Matcher.quoteReplacement(figures));
    }
}
