package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;

import io.jangada.node.SnapshotPolicy;
import io.jangada.sim.internal.seed.LoadSize;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.internal.world.Setups;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.KeyValueLoad;
import io.jangada.simtools.storage.RowTally;
import io.jangada.simtools.storage.SeededRow;

import java.util.List;
import java.util.Map;

/**
 * Scoreboard row 26: members are upgraded one by one, and some go back to the old release, under
 * the message faults of {@link MessageStormRow}. Members take frequent snapshots and keep no log
 * before them, so that the two releases exchange snapshots too.
 */
public final class RollingUpgradeRow extends SeededRow {
    /** The number of runs that the row needs to pass. */
    public static final int RUNS_REQUIRED = 100;

    private static final long LENGTH_NANOS = 120 * SECOND;
    private static final SnapshotPolicy SNAPSHOTS =
            new SnapshotPolicy(1 << 20, 5, 60 * SECOND, 0, 0, 64L << 20, SECOND / 2);

    private static final String RUNS = "runs";
    private static final String WRITES = "writes acknowledged";
    private static final String RAISED = "cluster version raised";
    private static final String WENT_BACK = "member went back to the old release";
    private static final String STOPPED = "old release stopped at the raised version";

    /** Creates the row with this number of runs. */
    public RollingUpgradeRow(int seeds) {
        super(
                26,
                "a rolling upgrade while messages are lost, duplicated and reordered",
                seeds,
                List.of(RollingUpgradeRow::run));
    }

    private static void run(long seed, RowTally tally) {
        Setup setup = Setups.withSnapshots(MessageStormRow.setup(seed, LENGTH_NANOS), SNAPSHOTS);
        List<Fault> faults = List.of(MessageStormRow.storm(LENGTH_NANOS));
        LoadSize load = new LoadSize(3, 4, SECOND / 2, 256);
        World.Run run =
                KeyValueLoad.world(new Scene(seed, setup, load, faults)).withRollingUpgrade().run();
        tally.count(RUNS);
        if (run.violation() != null) {
            tally.recordViolation("seed %d: %s".formatted(seed, run.violation()));
            return;
        }
        if (run.coverage().of(RAISED) == 0) {
            tally.recordViolation("seed %d: the cluster version never rose".formatted(seed));
        }
        tally.count(WRITES, run.acknowledged());
        for (String what :
                List.of(RAISED, WENT_BACK, STOPPED, "snapshots restored", "message lost")) {
            tally.count(what, run.coverage().of(what));
        }
    }

    @Override
    protected boolean meetsCriterion(RowTally tally) {
        return tally.of(RUNS) >= RUNS_REQUIRED;
    }

    @Override
    public String summary(Map<String, Long> counts) {
        return format(
                counts,
                "%,d seeds of 2 minutes: %,d writes; the version rose in %,d; %,d returns to the"
                        + " old release before that, %,d old members stopped after it",
                RUNS,
                WRITES,
                RAISED,
                WENT_BACK,
                STOPPED);
    }
}
