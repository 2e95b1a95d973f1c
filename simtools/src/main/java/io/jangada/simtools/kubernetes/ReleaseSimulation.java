package io.jangada.simtools.kubernetes;

import io.jangada.simtools.backup.BackupRun;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * One run of a release and its continuous backup. An odd seed has the careful operator, and an even
 * one the reckless.
 */
public final class ReleaseSimulation {
    private static final int STEPS = 12;

    /** The logging framework keeps a logger's level only while the logger is referenced. */
    private static final Logger MEMBER_LOG = Logger.getLogger("io.jangada");

    private ReleaseSimulation() {}

    public static void play(BackupRun run) throws IOException {
        MEMBER_LOG.setLevel(Level.OFF);
        ReleaseOperator operator = new ReleaseOperator(new SimRelease(run));
        if (run.seed() % 2 == 0) {
            operator.actRecklessly(STEPS);
        } else {
            operator.followProcedures(STEPS);
        }
    }

    /** The entry point for mutants, which takes no argument. Returns the first violation. */
    public static @Nullable String run(String argument, long firstSeed, int seeds) {
        return BackupRun.findViolation(ReleaseSimulation::play, firstSeed, seeds);
    }
}
