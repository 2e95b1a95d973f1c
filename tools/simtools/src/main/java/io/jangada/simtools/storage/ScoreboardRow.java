package io.jangada.simtools.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One simulated row of the scoreboard: a set of fault cases and a pass criterion. */
public abstract class ScoreboardRow {
    private final int number;
    private final String title;

    protected ScoreboardRow(int number, String title) {
        this.number = number;
        this.title = title;
    }

    public final int number() {
        return number;
    }

    public final String title() {
        return title;
    }

    /** Returns the row's cases. The parts are independent, so several threads may run them. */
    public abstract List<Part> parts();

    /** Returns whether there was no violation, and the counts meet the row's pass criterion. */
    public final boolean passed(RowTally tally) {
        return tally.violationCount() == 0 && meetsCriterion(tally);
    }

    /** Returns whether the counts show what the row requires besides safety. */
    protected boolean meetsCriterion(RowTally tally) {
        return true;
    }

    /** Formats the counts for the scoreboard page. */
    public abstract String summary(Map<String, Long> counts);

    /** Fills {@code template} with the counts of these names. A missing count is 0. */
    public static String format(Map<String, Long> counts, String template, String... names) {
        return template.formatted(
                Stream.of(names).map(name -> counts.getOrDefault(name, 0L)).toArray());
    }

    /** A group of cases that runs on one thread. */
    @FunctionalInterface
    public interface Part {
        void run(RowTally tally);
    }

    /** Returns one part for each seed from 1 to {@code seeds}. */
    protected static List<Part> forEachSeed(int seeds, SeededPart part) {
        List<Part> parts = new ArrayList<>();
        for (long seed = 1; seed <= seeds; seed++) {
            long number = seed;
            parts.add(tally -> part.run(number, tally));
        }
        return parts;
    }

    /** Runs the cases of one seed. */
    @FunctionalInterface
    public interface SeededPart {
        void run(long seed, RowTally tally);
    }

    /** Runs all parts sequentially. */
    public final RowTally run() {
        RowTally tally = new RowTally();
        parts().forEach(tally::runPart);
        return tally;
    }
}
