package io.jangada.sim.testkit;

import io.jangada.sim.internal.script.DeltaDebugger;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Function;

/**
 * Removes commands for as long as an experiment shows the same defect.
 *
 * @param total the number of commands in the run
 */
record Shrinker(Subject subject, List<Long> suspects, int total) {
    /** Shrinking stops after this many attempts, or once they add up to this many commands. */
    private static final int ATTEMPTS_MAX = 500;

    private static final long COMMANDS_MAX = 20_000;

    /** Runs one experiment, and returns its defect with the fewest commands, or null. */
    @Nullable Diagnosis diagnose(
            Experiments start, Function<Experiments, @Nullable Defect> experiment) {
        Defect defect = subject.closingInstances(() -> experiment.apply(start));
        if (defect == null) {
            return null;
        }
        Search search = new Search(experiment, defect);
        List<CommittedCommand> fewest = DeltaDebugger.minimize(start.reached(), search::stillFails);
        return new Diagnosis(search.defect, fewest, total);
    }

    private final class Search {
        private final Function<Experiments, @Nullable Defect> experiment;
        private Defect defect;
        private long commands;
        private int attempts;

        Search(Function<Experiments, @Nullable Defect> experiment, Defect defect) {
            this.experiment = experiment;
            this.defect = defect;
        }

        boolean stillFails(List<CommittedCommand> fewer) {
            if (commands > COMMANDS_MAX || ++attempts > ATTEMPTS_MAX) {
                return false;
            }
            commands += fewer.size();
            Defect found =
                    subject.closingInstances(
                            () -> experiment.apply(new Experiments(subject, fewer, suspects)));
            // States that differ only between two checkpoints show first as different results.
            if (found == null
                    || !(defect.isLike(found) || found.problem == Problem.NOT_DETERMINISTIC)) {
                return false;
            }
            defect = found;
            return true;
        }
    }
}
