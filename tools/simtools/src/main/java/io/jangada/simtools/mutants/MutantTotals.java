package io.jangada.simtools.mutants;

import java.util.List;

/**
 * The totals of a run of mutants, excluding the runs of the unmutated code.
 *
 * @param medianSeeds median number of seeds needed to kill a mutant; 0 if none was killed
 * @param maxSeeds maximum number of seeds needed
 */
public record MutantTotals(
        int killed, int survived, int broken, int skipped, long medianSeeds, long maxSeeds) {
    /** Totals these results. */
    public static MutantTotals of(List<MutantResult> rows) {
        List<MutantResult> mutants =
                rows.stream().filter(row -> !row.id().equals(MutantResult.UNMUTATED)).toList();
        List<Long> seeds =
                mutants.stream()
                        .filter(row -> row.verdict() instanceof MutantVerdict.Killed)
                        .map(row -> row.verdict().seeds())
                        .sorted()
                        .toList();
        return new MutantTotals(
                seeds.size(),
                count(mutants, MutantVerdict.Survived.class),
                count(mutants, MutantVerdict.Broken.class),
                count(mutants, MutantVerdict.Skipped.class),
                seeds.isEmpty() ? 0 : seeds.get(seeds.size() / 2),
                seeds.isEmpty() ? 0 : seeds.getLast());
    }

    private static int count(List<MutantResult> rows, Class<? extends MutantVerdict> kind) {
        return (int) rows.stream().filter(row -> kind.isInstance(row.verdict())).count();
    }

    @Override
    public String toString() {
        return "%d of %d killed, %d survived, %d broken, %d skipped; seeds to kill: median %d, maximum %d"
                .formatted(
                        killed,
                        killed + survived + broken,
                        survived,
                        broken,
                        skipped,
                        medianSeeds,
                        maxSeeds);
    }
}
