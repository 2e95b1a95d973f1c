package io.jangada.sim.seed;

import io.jangada.sim.storage.RowTally;
import io.jangada.sim.storage.ScoreboardRow;
import io.jangada.sim.world.World;

import java.util.List;
import java.util.Map;

/**
 * Scoreboard row 15: disks are wiped, rolled back, cloned or taken from another cluster, during
 * crashes, power cuts and network faults.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public final class DiskRollbackRow implements ScoreboardRow {
    /** The number of runs that the row needs to pass. */
    public static final int RUNS_REQUIRED = 60;

    private static final List<Family> FAMILIES =
            List.of(Family.CRASH, Family.POWER, Family.PARTITION, Family.NETWORK);
    private static final List<String> DISKS =
            List.of("disk WIPED", "disk ROLLED_BACK", "disk CLONED", "disk FOREIGN");
    private static final String RUNS = "runs";
    private static final String READMITTED = "member re-admitted";
    private static final String WRITES = "writes acknowledged";

    private final int runs;

    /** Creates the row with this number of runs. */
    public DiskRollbackRow(int runs) {
        this.runs = runs;
    }

    @Override
    public int number() {
        return 15;
    }

    @Override
    public String title() {
        return "wiped, rolled-back, cloned and foreign disks";
    }

    @Override
    public List<Part> parts() {
        return ScoreboardRow.forEachSeed(runs, DiskRollbackRow::run);
    }

    private static void run(long seed, RowTally tally) {
        Family family = FAMILIES.get(Math.floorMod(seed, FAMILIES.size()));
        Scene scene = Draw.scene(family, seed, SeedRunner.FAULT_PHASE_NANOS);
        World.Run run = WorkloadKind.DISK_ROLLBACK.world(scene).run();
        tally.count(RUNS);
        tally.count(WRITES, run.acknowledged());
        tally.count(READMITTED, run.coverage().of(READMITTED));
        DISKS.forEach(kind -> tally.count(kind, run.coverage().of(kind)));
        if (run.violation() != null) {
            tally.recordViolation(
                    "%s, seed %d: %s".formatted(family.displayName(), seed, run.violation()));
        }
    }

    @Override
    public boolean passed(RowTally tally) {
        return tally.violationCount() == 0
                && tally.of(RUNS) >= RUNS_REQUIRED
                && DISKS.stream().allMatch(kind -> tally.of(kind) > 0);
    }

    @Override
    public String summary(Map<String, Long> counts) {
        return "%,d seeds: %,d wiped, %,d rolled-back, %,d cloned and %,d foreign disks refused; %,d re-admissions, %,d writes"
                .formatted(
                        counts.getOrDefault(RUNS, 0L),
                        counts.getOrDefault(DISKS.get(0), 0L),
                        counts.getOrDefault(DISKS.get(1), 0L),
                        counts.getOrDefault(DISKS.get(2), 0L),
                        counts.getOrDefault(DISKS.get(3), 0L),
                        counts.getOrDefault(READMITTED, 0L),
                        counts.getOrDefault(WRITES, 0L));
    }
}
