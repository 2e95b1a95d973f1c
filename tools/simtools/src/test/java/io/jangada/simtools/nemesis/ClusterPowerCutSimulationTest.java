package io.jangada.simtools.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.chance.KeyedRandom;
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

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** All members repeatedly lose power at the same instant, under load. */
@Tag("slow")
final class ClusterPowerCutSimulationTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int CUTS = 8;
    private static final String HAS_LEADER_AGAIN = "led 5 s after all lost power";

    /** The system property {@code sim.seeds} sets the number of runs (default 125). */
    @Test
    @Timeout(value = 4, unit = TimeUnit.HOURS)
    void losesNothingAndElectsLeader() {
        int seeds = Integer.getInteger("sim.seeds", 125);
        Tally tally = Cases.run(seeds, List.of(ClusterPowerCutSimulationTest::run));
        assertThat(tally.of(HAS_LEADER_AGAIN)).isEqualTo((long) seeds * CUTS);
    }

    /** Cuts the power every six seconds, at a random moment in the second of those seconds. */
    private static void run(long seed, Tally tally) {
        Scene calm = SceneGenerator.scene(Family.CALM, seed, (6 * CUTS + 1) * SECOND);
        List<Integer> all = IntStream.rangeClosed(1, calm.setup().members()).boxed().toList();
        List<Fault> cuts = new ArrayList<>();
        for (long cut = 0; cut < CUTS; cut++) {
            long moment = KeyedRandom.of(seed, "power", cut).between(0, 7 * SECOND / 10);
            cuts.add(new Fault.PowerCut((6 * cut + 1) * SECOND + moment, all, SECOND / 10));
        }
        LoadSize busy = new LoadSize(8, 8, SECOND / 20, 256);
        World.Run run =
                KeyValueLoad.world(new Scene(seed, withSlowDisks(calm.setup()), busy, cuts)).run();
        tally.count("cuts of power", CUTS);
        tally.count("units pending at cuts", run.coverage().of("power cut units pending"));
        FaultScenarioRun.record(tally, "seed " + seed, run, Stream.of(HAS_LEADER_AGAIN));
    }

    /** Makes each fsync take 2 to 20 ms, so that much data is not yet durable at most times. */
    private static Setup withSlowDisks(Setup setup) {
        Setup.Pace pace = setup.pace();
        Setup.Pace slow =
                new Setup.Pace(
                        pace.threadMin(),
                        pace.threadMax(),
                        SECOND / 500,
                        SECOND / 50,
                        pace.netMin(),
                        pace.netMax(),
                        pace.ordered());
        return new Setup(
                setup.members(),
                setup.voters(),
                setup.core(),
                setup.limits(),
                setup.applyLagMax(),
                setup.proposalsMax(),
                setup.troubled(),
                setup.narrow(),
                setup.snapshots(),
                slow);
    }
}
