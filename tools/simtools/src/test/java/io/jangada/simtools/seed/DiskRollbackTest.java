package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** DiskRollbackSimulationTest in module simtools runs more seeds. */
@Tag("long")
final class DiskRollbackTest {
    @Test
    void everyKindOfReplacedDiskIsRefusedAndReadmitted() {
        List<World.Run> runs = new ArrayList<>();
        for (Family family : List.of(Family.POWER, Family.NETWORK)) {
            for (long seed = 1; seed <= 3; seed++) {
                Scene scene = SceneGenerator.scene(family, seed, SeedRunner.FAULT_PHASE_NANOS);
                runs.add(WorkloadKind.DISK_ROLLBACK.world(scene).run());
            }
        }

        assertThat(runs).extracting(World.Run::violation).containsOnlyNulls();
        for (String what :
                List.of(
                        "disk WIPED",
                        "disk ROLLED_BACK",
                        "disk CLONED",
                        "disk FOREIGN",
                        "member re-admitted",
                        "write of the boots cut off")) {
            assertThat(runs).as(what).anyMatch(run -> run.coverage().of(what) > 0);
        }
    }
}
