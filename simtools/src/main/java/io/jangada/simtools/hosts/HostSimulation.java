package io.jangada.simtools.hosts;

import io.jangada.simtools.backup.BackupRun;

import org.jspecify.annotations.Nullable;

import java.util.logging.Level;
import java.util.logging.Logger;

/** One run of real {@code RaftHost}s and their operator. */
public final class HostSimulation {
    private static final int STEPS = 10;

    /** The logging framework keeps a logger's level only while the logger is referenced. */
    private static final Logger MEMBER_LOG = Logger.getLogger("io.jangada");

    private HostSimulation() {}

    public static void play(BackupRun run) {
        MEMBER_LOG.setLevel(Level.OFF);
        new HostOperator(new HostWorld(run)).act(STEPS);
    }

    /** The entry point for mutants, which takes no argument. Returns the first violation. */
    public static @Nullable String run(String argument, long firstSeed, int seeds) {
        return BackupRun.findViolation(HostSimulation::play, firstSeed, seeds);
    }
}
