package io.jangada.simtools.standby;

import io.jangada.kv.Result;
import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.ConfiguredWorld;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.backup.BackupRun;
import io.jangada.simtools.backup.BackupViolation;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.logging.Level;
import java.util.logging.Logger;

/** One run of a standby and its source, determined by its seed. */
public final class StandbySimulation {
    private static final long FAULT_PHASE_NANOS = Duration.ofSeconds(40).toNanos();
    private static final int COMMAND_BYTES_MAX = 32 << 10;

    /** The logging framework keeps a logger's level only while the logger is referenced. */
    private static final Logger MEMBER_LOG = Logger.getLogger("io.jangada.standby");

    static {
        MEMBER_LOG.setLevel(Level.OFF);
    }

    private StandbySimulation() {}

    public static void play(BackupRun run) {
        StandbyLoad load = new StandbyLoad(run.seed(), FAULT_PHASE_NANOS);
        ConfiguredWorld<Result> world =
                SceneGenerator.world(Family.MIX, run.seed(), FAULT_PHASE_NANOS, load)
                        .withCommandBytesMax(COMMAND_BYTES_MAX)
                        .withDurableMachines(load::storage)
                        .withHealingGoal(new StandbyGoal(load));
        if (!run.trace().equals(BackupRun.NO_TRACE)) {
            world.withTrace(run.trace());
        }
        World.Run result = world.run();
        result.coverage().counts().forEach(run.tally()::count);
        Violation violation = result.violation();
        if (violation != null) {
            BackupViolation.require(false, violation.invariant(), violation.sentence());
        }
    }

    /** The entry point for mutants, which takes no argument. Returns the first violation. */
    public static @Nullable String run(String argument, long firstSeed, int seeds) {
        return BackupRun.findViolation(StandbySimulation::play, firstSeed, seeds);
    }
}
