package io.jangada.simtools;

import static io.jangada.simtools.Main.print;

import io.jangada.simtools.mutants.InvalidMutantException;
import io.jangada.simtools.mutants.Mutant;
import io.jangada.simtools.mutants.MutantCatalogue;
import io.jangada.simtools.mutants.MutantCompiler;
import io.jangada.simtools.mutants.MutantResult;
import io.jangada.simtools.mutants.MutantRunner;
import io.jangada.simtools.mutants.MutantTable;
import io.jangada.simtools.mutants.MutantTotals;
import io.jangada.simtools.mutants.MutantVerdict;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs the mutants for {@code sim --mutants} and prints the table of results.
 *
 * @param only ids of the mutants to run; empty for all
 * @param timeoutNanos time limit for each mutant
 * @param command the command that a published result names
 */
record MutantSuiteRun(
        List<String> only, long from, int seeds, long timeoutNanos, int threads, String command) {

    /**
     * Runs the mutants and returns the exit status.
     *
     * @param write whether to count seeds from the first one, ignoring known killing seeds, and
     *     publish the result on the scoreboard page
     */
    int run(boolean write) throws IOException, InterruptedException {
        Path root = Main.root().toAbsolutePath();
        List<Mutant> mutants;
        try {
            mutants = MutantCatalogue.read(root);
        } catch (InvalidMutantException invalid) {
            return Main.fail(String.valueOf(invalid.getMessage()));
        }
        for (String id : only) {
            if (mutants.stream().noneMatch(mutant -> mutant.id().equals(id))) {
                return Main.fail("no such mutant: " + id);
            }
        }
        List<Mutant> chosen =
                mutants.stream()
                        .filter(mutant -> only.isEmpty() || only.contains(mutant.id()))
                        .toList();
        long started = System.nanoTime();
        List<MutantResult> rows = rows(root, chosen, !write);
        MutantTable.lines(rows).forEach(Main::print);
        boolean good = rows.stream().allMatch(MutantResult::isSuccess);
        if (write && !good) {
            return Main.fail(
                    "the scoreboard was not updated: a mutant survived or is broken, or the"
                            + " unmutated code failed");
        }
        if (write) {
            reading(root, rows, System.nanoTime() - started).write(root, TestQualityMetric.MUTANTS);
            Path file = MetricMeasurement.file(root, TestQualityMetric.MUTANTS);
            print("wrote " + file + " and " + ScoreboardPage.FILE);
        }
        return good ? 0 : 1;
    }

    /** Runs the mutants and then the unmutated code, and returns all results. */
    private List<MutantResult> rows(Path root, List<Mutant> mutants, boolean known)
            throws IOException, InterruptedException {
        MutantRunner.SearchLimits plan =
                new MutantRunner.SearchLimits(from, seeds, timeoutNanos, known);
        try (MutantCompiler workshop =
                new MutantCompiler(root, System.getProperty("java.class.path"))) {
            return new MutantRunner(workshop, plan, System::nanoTime, MutantSuiteRun::printProgress)
                    .run(mutants, tasks -> ParallelTasks.runAll(tasks, threads));
        }
    }

    private MetricMeasurement reading(Path root, List<MutantResult> rows, long nanos)
            throws IOException, InterruptedException {
        MutantTotals sum = MutantTotals.of(rows);
        Map<String, Long> counts = new TreeMap<>();
        counts.put("noticed", (long) sum.killed());
        counts.put("survived", (long) sum.survived());
        counts.put("broken", (long) sum.broken());
        counts.put("waiting", (long) sum.skipped());
        counts.put("median seeds", sum.medianSeeds());
        counts.put("most seeds", sum.maxSeeds());
        for (MutantResult row : rows) {
            if (row.verdict() instanceof MutantVerdict.Killed killed) {
                counts.put("seeds of " + row.id(), killed.seeds());
            }
        }
        return MetricMeasurement.of(TestQualityMetric.MUTANTS, command, root, nanos, counts);
    }

    private static void printProgress(MutantResult row) {
        System.err.println(row.id() + ": " + row.verdict());
    }
}
