package io.jangada.simtools.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.internal.seed.LoadSize;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.KeyValueLoad;
import io.jangada.simtools.storage.Cases;
import io.jangada.simtools.storage.Tally;
import io.jangada.simtools.storage.Tally.Part;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** The n-th write, fsync or directory fsync of one member fails, for every n. */
@Tag("long")
final class DiskErrorSimulationTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long SEED = 3;
    private static final String FAILED = "failing operations";
    private static final String LATE = "stopped later than 100 ms";
    private static final List<SimDisk.Kind> KINDS =
            List.of(SimDisk.Kind.WRITE, SimDisk.Kind.FORCE, SimDisk.Kind.FORCE_DIRECTORY);

    @Test
    void stopsAtEachFailedOperationOfAFirstStart() {
        assertThat(check(1, 10).of("failing FORCE")).isEqualTo(10);
    }

    @Test
    @Tag("slow")
    void stopsAtEachFailedOperationUnderLoad() {
        assertThat(check(5, Long.MAX_VALUE).of(FAILED)).isGreaterThan(100);
    }

    /** Fails each of the first {@code numberMax} operations of each kind, in a run of its own. */
    private static Tally check(long seconds, long numberMax) {
        List<Part> parts = new ArrayList<>();
        for (SimDisk.Kind kind : KINDS) {
            parts.add(tally -> {
                for (long number = 1;
                        number <= numberMax && run(seconds, kind, number, tally);
                        number++) {}
            });
        }
        Tally tally = Cases.run(parts);
        assertThat(tally.of(LATE)).as(LATE).isZero();
        return tally;
    }

    /**
     * Runs with one failing operation. Returns false if the run has no operation with this number.
     */
    private static boolean run(long seconds, SimDisk.Kind kind, long number, Tally tally) {
        Scene calm = SceneGenerator.scene(Family.CALM, SEED, seconds * SECOND);
        LoadSize busy = new LoadSize(3, 4, SECOND / 20, 256);
        List<Fault> faults = List.of(new Fault.NthFault(0, 1, kind, number));
        Setup drawn = calm.setup();
        Setup three =
                new Setup(
                        3,
                        Math.min(3, drawn.voters()),
                        drawn.core(),
                        drawn.limits(),
                        drawn.applyLagMax(),
                        drawn.proposalsMax(),
                        drawn.troubled(),
                        drawn.narrow(),
                        drawn.snapshots(),
                        drawn.pace());
        World.Run run = KeyValueLoad.world(new Scene(SEED, three, busy, faults)).run();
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
}
