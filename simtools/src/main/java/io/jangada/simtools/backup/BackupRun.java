package io.jangada.simtools.backup;

import io.jangada.simtools.storage.RowTally;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What a simulation with a backup gets for one seed. */
public record BackupRun(long seed, Path scratchFile, RowTally tally, Consumer<String> trace) {
    /** The trace of a run that prints nothing, and so need not build its lines. */
    public static final Consumer<String> NO_TRACE = line -> {};

    /** Throws a {@link BackupViolation} if a check fails. */
    public interface Simulation {
        void play(BackupRun run) throws IOException;
    }

    /** Runs one seed. A violation in the result starts with its rule and the seed. */
    public static RowTally play(Simulation simulation, long seed, Consumer<String> trace) {
        RowTally tally = new RowTally();
        try {
            Path folder = Files.createTempDirectory("jangada-sim-");
            Path scratchFile = folder.resolve("full.db");
            try {
                simulation.play(new BackupRun(seed, scratchFile, tally, trace));
            } finally {
                Files.deleteIfExists(scratchFile);
                Files.delete(folder);
            }
        } catch (BackupViolation violation) {
            tally.recordViolation(
                    "%s seed %d: %s".formatted(violation.rule, seed, violation.getMessage()));
        } catch (IOException | RuntimeException thrown) {
            Stream.of(thrown.getStackTrace()).forEach(frame -> trace.accept("at " + frame));
            tally.recordViolation("I23 seed %d: threw %s".formatted(seed, thrown));
        }
        return tally;
    }

    public static @Nullable String findViolation(Simulation simulation, long firstSeed, int seeds) {
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            List<String> violations = play(simulation, seed, NO_TRACE).violations();
            if (!violations.isEmpty()) {
                return violations.getFirst();
            }
        }
        return null;
    }
}
