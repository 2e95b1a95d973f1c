package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.TimerWorkload;

import org.junit.jupiter.api.Test;

class TimerWorkloadTest {
    private static final long TEN_SECONDS = 10_000_000_000L;

    @Test
    void timersFireOnceUnderFaultsAndWrongClocks() {
        long fired = 0;
        long wrongClocks = 0;
        for (long seed = 1; seed <= 4 || (wrongClocks == 0 && seed <= 50); seed++) {
            Scene scene = SceneGenerator.scene(Family.MIX, seed, TEN_SECONDS);
            World.Run run = WorkloadKind.TIMERS.world(scene).run();
            assertThat(run.violation()).as("seed %d", seed).isNull();
            fired += run.coverage().of(TimerWorkload.FIRED);
            wrongClocks += run.coverage().of("one wall clock stepped");
        }
        assertThat(fired).isGreaterThan(100);
        assertThat(wrongClocks).isPositive();
    }
}
