package io.jangada.simtools;

import io.jangada.simtools.backup.BackupRun;
import io.jangada.simtools.storage.RowTally;

import java.util.function.Consumer;

/**
 * {@code sim --backup}, {@code --release}, {@code --hosts} and {@code --standby}: runs seeds up to
 * the first that fails.
 */
final class BackupSeeds {
    private BackupSeeds() {}

    static int run(
            String option,
            BackupRun.Simulation simulation,
            long first,
            long count,
            int threads,
            boolean trace)
            throws InterruptedException {
        RowTally total = new RowTally();
        Consumer<String> lines = trace ? Main::print : BackupRun.NO_TRACE;
        try (var workers =
                new ParallelTasks<>(
                        seed -> BackupRun.play(simulation, seed, lines),
                        first,
                        first + count - 1,
                        threads)) {
            for (long done = 0; done < count && total.violationCount() == 0; done++) {
                total.add(workers.next());
            }
        }
        if (total.violationCount() > 0) {
            return Main.fail(
                    total.violations().getFirst()
                            + "; sim %s --seed SEED --trace replays it".formatted(option));
        }
        total.counts().forEach((name, times) -> Main.print("%,10d  %s".formatted(times, name)));
        Main.print("%,d seeds: no invariant violated".formatted(count));
        return 0;
    }
}
