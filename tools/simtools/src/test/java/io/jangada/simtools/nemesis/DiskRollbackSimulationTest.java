package io.jangada.simtools.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.seed.SeedRunner;
import io.jangada.simtools.seed.WorkloadKind;
import io.jangada.simtools.storage.Cases;
import io.jangada.simtools.storage.Tally;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * Disks are wiped, rolled back, cloned or taken from another cluster, during crashes, power cuts
 * and network faults.
 */
@Tag("slow")
final class DiskRollbackSimulationTest {

    private static final List<Family> FAMILIES =
            List.of(Family.CRASH, Family.POWER, Family.PARTITION, Family.NETWORK);
    private static final List<String> DISKS =
            List.of("disk WIPED", "disk ROLLED_BACK", "disk CLONED", "disk FOREIGN");
    private static final String RUNS = "runs";
    private static final String READMITTED = "member re-admitted";

    @Test
    void refusesEveryKindOfReplacedDisk() {
        Tally tally = Cases.run(60, List.of(DiskRollbackSimulationTest::run));
        assertThat(DISKS).allMatch(kind -> tally.of(kind) > 0);
    }

    private static void run(long seed, Tally tally) {
        Family family = FAMILIES.get(Math.floorMod(seed, FAMILIES.size()));
        Scene scene = SceneGenerator.scene(family, seed, SeedRunner.FAULT_PHASE_NANOS);
        World.Run run = WorkloadKind.DISK_ROLLBACK.world(scene).run();
        tally.count(RUNS);
        tally.count(READMITTED, run.coverage().of(READMITTED));
        FaultScenarioRun.record(
                tally, family.displayName() + ", seed " + seed, run, DISKS.stream());
    }
}
