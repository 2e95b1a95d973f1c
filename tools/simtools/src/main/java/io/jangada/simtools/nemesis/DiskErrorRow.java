package io.jangada.simtools.nemesis;

import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.internal.seed.LoadSize;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.KeyValueLoad;
import io.jangada.simtools.storage.RowTally;
import io.jangada.simtools.storage.ScoreboardRow;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Scoreboard row 9: the n-th write, fsync or directory fsync of one member fails, for every n. */
public final class DiskErrorRow extends ScoreboardRow {
    private static final long SECOND = 1_000_000_000L;
    private static final long SEED = 3;
    private static final String FAILED = "failing operations";
    private static final String LATE = "stopped later than 100 ms";
    private static final List<SimDisk.Kind> KINDS =
            List.of(SimDisk.Kind.WRITE, SimDisk.Kind.FORCE, SimDisk.Kind.FORCE_DIRECTORY);

    private final long seconds;
    private final long numberMax;

    /**
     * @param seconds the simulated length of the run in which each operation fails once
     */
    public DiskErrorRow(long seconds) {
        this(seconds, Long.MAX_VALUE);
    }

    /** Fails only the first {@code numberMax} operations of each kind. */
    DiskErrorRow(long seconds, long numberMax) {
        super(9, "the n-th write, fsync or directory fsync fails");
        this.seconds = seconds;
        this.numberMax = numberMax;
    }

    @Override
    public List<Part> parts() {
        List<Part> parts = new ArrayList<>();
        for (SimDisk.Kind kind : KINDS) {
            parts.add(tally -> {
                for (long number = 1; number <= numberMax && run(kind, number, tally); number++) {}
            });
        }
        return parts;
    }

    /**
     * Runs with one failing operation. Returns false if the run has no operation with this number.
     */
    private boolean run(SimDisk.Kind kind, long number, RowTally tally) {
        Scene calm = SceneGenerator.scene(Family.CALM, SEED, seconds * SECOND);
        LoadSize busy = new LoadSize(3, 4, SECOND / 20, 256);
        List<Fault> faults = List.of(new Fault.NthFault(0, 1, kind, number));
        World.Run run =
                KeyValueLoad.world(new Scene(SEED, calm.setup().withMembers(3), busy, faults))
                        .run();
        if (run.coverage().of("disk fails at a number") == 0) {
            return false;
        }
        tally.count(FAILED);
        tally.count("failing " + kind);
        tally.count(LATE, run.coverage().of("member stopped itself late"));
        tally.count("writes acknowledged", run.acknowledged());
        long stopped =
                run.coverage().of("member stopped itself") + run.coverage().of("start failed");
        if (stopped == 0) {
            tally.recordViolation(
                    "%s %d failed, but the member did not stop".formatted(kind, number));
        }
        if (run.coverage().of("healed") == 0 || run.violation() != null) {
            tally.recordViolation("%s %d: %s".formatted(kind, number, run.violation()));
        }
        return true;
    }

    @Override
    protected boolean meetsCriterion(RowTally tally) {
        return tally.of(LATE) == 0;
    }

    @Override
    public String summary(Map<String, Long> counts) {
        return format(
                counts,
                "%,d disk operations each failed once; %,d members stopped too late, 0 lost, all"
                        + " runs recovered (simulated)",
                FAILED,
                LATE);
    }
}
