package io.jangada.simtools;

import io.jangada.simtools.mutants.InvalidMutantException;
import io.jangada.simtools.mutants.Mutant;
import io.jangada.simtools.mutants.MutantCatalogue;
import io.jangada.simtools.mutants.MutantCompiler;
import io.jangada.simtools.mutants.MutantResult;
import io.jangada.simtools.mutants.MutantRunner;
import io.jangada.simtools.mutants.MutantTable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs the mutants for {@code sim --mutants} and prints the table of results.
 *
 * @param only ids of the mutants to run; empty for all
 * @param timeoutNanos time limit for each mutant
 */
record MutantSuiteRun(List<String> only, long from, int seeds, long timeoutNanos, int threads) {

    /** Runs the mutants and returns the exit status. */
    int run() throws IOException, InterruptedException {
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
        List<MutantResult> rows = rows(root, chosen);
        MutantTable.lines(rows).forEach(Main::print);
        return rows.stream().allMatch(MutantResult::isSuccess) ? 0 : 1;
    }

    /** Runs the mutants and then the unmutated code, and returns all results. */
    private List<MutantResult> rows(Path root, List<Mutant> mutants)
            throws IOException, InterruptedException {
        MutantRunner.SearchLimits plan =
                new MutantRunner.SearchLimits(from, seeds, timeoutNanos, true);
        try (MutantCompiler workshop =
                new MutantCompiler(root, System.getProperty("java.class.path"))) {
            return new MutantRunner(workshop, plan, System::nanoTime, MutantSuiteRun::printProgress)
                    .run(mutants, tasks -> ParallelTasks.runAll(tasks, threads));
        }
    }

    private static void printProgress(MutantResult row) {
        System.err.println(row.id() + ": " + row.verdict());
    }
}
