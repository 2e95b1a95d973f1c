package io.jangada.simtools.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.run.ConfiguredWorld;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.simtools.seed.SeedRunner;
import io.jangada.simtools.storage.Tally;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Runs {@link OrderedLoad} under faults. The property {@code seeds} asks for more runs. */
@Tag("long")
final class OrderedCommandsTest {
    private static final List<Family> FAMILIES =
            List.of(
                    Family.CRASH,
                    Family.SWARM,
                    Family.NETWORK,
                    Family.PARTITION,
                    Family.POWER,
                    Family.MEMBERS);
    private static final List<String> CASES =
            List.of(
                    "applied",
                    "repeated",
                    "rejected INVALID",
                    "rejected TIMED_OUT",
                    "unknown TIMED_OUT",
                    "unknown SESSION_EXPIRED");

    @Test
    void commandsOfAClientAreAppliedInOrderAndReportedTruthfully() {
        Tally tally = new Tally();
        for (int seed = 0; seed < Integer.getInteger("seeds", 2); seed++) {
            Family family = FAMILIES.get(seed % FAMILIES.size());
            Scene scene = SceneGenerator.scene(family, seed, SeedRunner.FAULT_PHASE_NANOS / 3);
            var world =
                    new ConfiguredWorld<>(seed, scene.setup(), scene.troubles(), new OrderedLoad());
            FaultScenarioRun.record(tally, family + ", seed " + seed, world.run(), CASES.stream());
        }

        assertThat(tally.violations()).isEmpty();

        assertThat(CASES).allSatisfy(each -> assertThat(tally.of(each)).as(each).isPositive());
    }
}
