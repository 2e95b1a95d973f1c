package io.jangada.simtools.subsystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.world.Coverage;
import io.jangada.sim.world.World;

/** Runs seeds of a subsystem for its tests. */
public final class SubsystemRuns {
    private SubsystemRuns() {}

    /** Asserts that no seed of the range fails, and returns the sums of their counters. */
    public static Coverage pass(Subsystem subsystem, long first, long last) {
        Coverage total = new Coverage();
        for (long seed = first; seed <= last; seed++) {
            World.Run run = subsystem.run(seed, null);
            assertThat(run.violation()).as("seed %d", seed).isNull();
            run.coverage().counts().forEach(total::count);
        }
        return total;
    }
}
