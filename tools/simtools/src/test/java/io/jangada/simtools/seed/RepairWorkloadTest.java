package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The workload in which the logs of all members are damaged. */
@Tag("long")
class RepairWorkloadTest {
    private static final long TWENTY_SECONDS = 20_000_000_000L;
    private static final int REPAIRS_MIN = 10;

    /** Stops once it has seen enough repairs, so a change of the traces does no harm. */
    @Test
    void passesAndRepairsEntries() {
        long repaired = 0;
        for (long seed = 1; seed <= 50 && repaired < REPAIRS_MIN; seed++) {
            Scene scene = SceneGenerator.scene(Family.CRASH, seed, TWENTY_SECONDS);
            World.Run run = WorkloadKind.REPAIR.world(scene).run();
            assertThat(run.violation()).as("seed %d", seed).isNull();
            repaired += run.coverage().of("entries repaired since the last start");
        }
        assertThat(repaired).isGreaterThanOrEqualTo(REPAIRS_MIN);
    }
}
