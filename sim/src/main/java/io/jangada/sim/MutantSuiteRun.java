package io.jangada.sim;

import static io.jangada.sim.Main.print;

import io.jangada.sim.mutants.InvalidMutantException;
import io.jangada.sim.mutants.Mutant;
import io.jangada.sim.mutants.MutantCatalogue;
import io.jangada.sim.mutants.MutantCompiler;
import io.jangada.sim.mutants.MutantResult;
import io.jangada.sim.mutants.MutantRunner;
import io.jangada.sim.mutants.MutantTable;
import io.jangada.sim.mutants.MutantTotals;
import io.jangada.sim.mutants.MutantVerdict;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Runs the mutants for {@code sim --mutants} and prints the table of results. */
final class MutantSuiteRun {
    private static final long MINUTE_NANOS = 60_000_000_000L;

    private final List<String> only;
    private final long from;
    private final int seeds;
    private final long timeoutNanos;
    private final int threads;

    /**
     * Creates a run.
     *
     * @param only ids of the mutants to run; empty for all
     * @param minutes time limit for each mutant, or null for none
     */
    MutantSuiteRun(List<String> only, long from, int seeds, @Nullable Double minutes, int threads) {
        this.only = List.copyOf(only);
        this.from = from;
        this.seeds = seeds;
        this.timeoutNanos = minutes == null ? Long.MAX_VALUE : (long) (minutes * MINUTE_NANOS);
        this.threads = threads;
    }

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
        List<MutantResult> rows = rows(root, chosen, !write, new StderrListener());
        MutantTable.lines(rows).forEach(Main::print);
        boolean good = rows.stream().allMatch(MutantResult::isSuccess);
        if (write && !good) {
            return Main.fail(
                    "the scoreboard was not updated: a mutant survived or is broken, or the"
                            + " unmutated code failed");
        }
        if (write) {
            reading(root, rows, System.nanoTime() - started).write(root, TestQualityMetric.MUTANTS);
            print(
                    "wrote "
                            + MetricMeasurement.file(root, TestQualityMetric.MUTANTS)
                            + " and "
                            + ScoreboardPage.FILE);
        }
        return good ? 0 : 1;
    }

    /** Runs the mutants and then the unmutated code, and returns all results. */
    List<MutantResult> rows(
            Path root, List<Mutant> mutants, boolean known, MutantRunner.RunListener progress)
            throws IOException, InterruptedException {
        MutantRunner.SearchLimits plan =
                new MutantRunner.SearchLimits(from, seeds, timeoutNanos, known);
        try (MutantCompiler workshop =
                new MutantCompiler(root, System.getProperty("java.class.path"))) {
            return new MutantRunner(workshop, plan, System::nanoTime, progress)
                    .run(mutants, this::runInParallel);
        }
    }

    private record IndexedResult(int index, MutantResult row) {}

    private List<MutantResult> runInParallel(List<Supplier<MutantResult>> work)
            throws InterruptedException {
        MutantResult[] rows = new MutantResult[work.size()];
        try (ParallelTasks<IndexedResult> workers =
                new ParallelTasks<>(
                        n -> new IndexedResult((int) n, work.get((int) n).get()),
                        0,
                        work.size() - 1,
                        threads)) {
            for (int i = 0; i < rows.length; i++) {
                IndexedResult done = workers.next();
                rows[done.index()] = done.row();
            }
        }
        return List.of(rows);
    }

    private static MetricMeasurement reading(Path root, List<MutantResult> rows, long nanos)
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
        return MetricMeasurement.of(TestQualityMetric.MUTANTS, root, nanos, counts);
    }

    private static final class StderrListener implements MutantRunner.RunListener {
        @Override
        public void onStart(String id, String title) {}

        @Override
        public void onResult(MutantResult row) {
            System.err.println(row.id() + ": " + row.verdict());
        }
    }
}
