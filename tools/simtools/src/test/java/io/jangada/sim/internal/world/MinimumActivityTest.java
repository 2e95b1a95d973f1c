package io.jangada.sim.internal.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.seed.Family;
import io.jangada.sim.world.Coverage;
import io.jangada.sim.world.World;
import io.jangada.simtools.seed.SeedRunner;

import org.junit.jupiter.api.Test;

/** Tests the minimum activity that a run must reach. */
final class MinimumActivityTest {
    private static World.Run run(long events, long seconds, long leaders, long acknowledged) {
        long nanos = seconds * 1_000_000_000L;
        return new World.Run(7, null, events, nanos, 1, leaders, acknowledged, 1, new Coverage());
    }

    @Test
    void namesEachMissedMinimum() {
        assertThat(MinimumActivity.shortfall(run(20_000, 60, 2, 100))).isNull();
        assertThat(MinimumActivity.shortfall(run(19_999, 60, 2, 100)))
                .isEqualTo("seed 7 reached only 19999 events");
        assertThat(MinimumActivity.shortfall(run(20_000, 59, 1, 99)))
                .isEqualTo(
                        "seed 7 reached only 59.0 simulated seconds, 99 writes acknowledged, 1"
                                + " leaders elected");
    }

    @Test
    void exemptsRunWithoutMajority() {
        for (String excuse : new String[] {MinimumActivity.NO_MAJORITY, MinimumActivity.EXCUSED}) {
            World.Run run = run(1, 1, 1, 1);
            run.coverage().count(excuse);
            assertThat(MinimumActivity.shortfall(run)).isNull();
        }
    }

    /**
     * Without the extension, this seed's single member would stay below the minimum number of
     * events.
     */
    @Test
    void clientsContinueUntilMinimumIsReached() {
        World.Run run = SeedRunner.run(Family.MIX, 73);
        assertThat(run.events()).isBetween(MinimumActivity.EVENTS, MinimumActivity.EVENTS + 5_000);
        assertThat(MinimumActivity.shortfall(run)).isNull();
    }
}
