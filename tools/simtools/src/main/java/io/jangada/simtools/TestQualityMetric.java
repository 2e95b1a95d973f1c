package io.jangada.simtools;

import static io.jangada.simtools.storage.ScoreboardRow.format;

import java.util.Map;

/** A metric on the scoreboard page that shows how thorough the tests are. */
enum TestQualityMetric {
    MUTANTS("mutants", "Mutants killed in the last recorded run"),
    PROBES("marks", "Coverage probes reached"),
    STATES("states", "Distinct abstract cluster states seen"),
    SPEED("speed", "Simulated seconds per second on one core"),
    SEEDS("seeds", "Seeds run without a failure");

    private final String fileName;
    private final String label;

    TestQualityMetric(String fileName, String label) {
        this.fileName = fileName;
        this.label = label;
    }

    /** Returns the name of the metric's JSON file, without the extension. */
    String fileName() {
        return fileName;
    }

    /** Returns the label that precedes the colon on the page. */
    String label() {
        return label;
    }

    /** Formats the value that follows the colon on the page. */
    String summary(Map<String, Long> counts) {
        return switch (this) {
            case MUTANTS -> mutants(counts);
            case PROBES -> format(counts, "%,d of %,d", "reached", "marks");
            case STATES ->
                    format(counts, "%,d, with %,d kinds of transition", "states", "kinds of steps");
            case SPEED ->
                    format(
                            counts,
                            "%,d (%,d events per second)",
                            "simulated seconds per second",
                            "events per second");
            case SEEDS -> format(counts, "%,d (%,d simulated hours)", "seeds", "simulated hours");
        };
    }

    private static String mutants(Map<String, Long> counts) {
        long noticed = count(counts, "noticed");
        return ("%,d of %,d; seeds needed to kill one: median %,d, maximum %,d; %,d skipped for a"
                        + " missing feature")
                .formatted(
                        noticed,
                        noticed + count(counts, "survived") + count(counts, "broken"),
                        count(counts, "median seeds"),
                        count(counts, "most seeds"),
                        count(counts, "waiting"));
    }

    private static long count(Map<String, Long> counts, String name) {
        return counts.getOrDefault(name, 0L);
    }
}
