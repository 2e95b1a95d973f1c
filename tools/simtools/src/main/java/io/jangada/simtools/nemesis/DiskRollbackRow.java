package io.jangada.simtools.nemesis;

import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.seed.SeedRunner;
import io.jangada.simtools.seed.WorkloadKind;
import io.jangada.simtools.storage.RowTally;
import io.jangada.simtools.storage.SeededRow;

import java.util.List;
import java.util.Map;

/**
 * Scoreboard row 15: disks are wiped, rolled back, cloned or taken from another cluster, during
 * crashes, power cuts and network faults.
 */
public final class DiskRollbackRow extends SeededRow {
    /** The number of runs that the row needs to pass. */
    public static final int RUNS_REQUIRED = 60;

    private static final List<Family> FAMILIES =
            List.of(Family.CRASH, Family.POWER, Family.PARTITION, Family.NETWORK);
    private static final List<String> DISKS =
            List.of("disk WIPED", "disk ROLLED_BACK", "disk CLONED", "disk FOREIGN");
    private static final String RUNS = "runs";
    private static final String READMITTED = "member re-admitted";

    /** Creates the row with this number of runs. */
    public DiskRollbackRow(int runs) {
        super(
                15,
                "wiped, rolled-back, cloned and foreign disks",
                runs,
                List.of(DiskRollbackRow::run));
    }

    private static void run(long seed, RowTally tally) {
        Family family = FAMILIES.get(Math.floorMod(seed, FAMILIES.size()));
        Scene scene = SceneGenerator.scene(family, seed, SeedRunner.FAULT_PHASE_NANOS);
        World.Run run = WorkloadKind.DISK_ROLLBACK.world(scene).run();
        tally.count(RUNS);
        tally.count(READMITTED, run.coverage().of(READMITTED));
        FaultScenarioRun.record(
                tally, family.displayName() + ", seed " + seed, run, DISKS.stream());
    }

    @Override
    protected boolean meetsCriterion(RowTally tally) {
        return tally.of(RUNS) >= RUNS_REQUIRED
                && DISKS.stream().allMatch(kind -> tally.of(kind) > 0);
    }

    @Override
    public String summary(Map<String, Long> counts) {
        return format(
                counts,
                "%,d seeds: %,d wiped, %,d rolled-back, %,d cloned and %,d foreign disks refused;"
                        + " %,d re-admissions, %,d writes",
                RUNS,
                DISKS.get(0),
                DISKS.get(1),
                DISKS.get(2),
                DISKS.get(3),
                READMITTED,
                FaultScenarioRun.WRITES);
    }
}
