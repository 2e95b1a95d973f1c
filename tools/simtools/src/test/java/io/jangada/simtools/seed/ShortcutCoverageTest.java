package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.run.Variant;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** The workload in which members take the protocol's shortcuts. */
@Tag("long")
class ShortcutCoverageTest {
    private static final long TWENTY_SECONDS = 20_000_000_000L;

    /** Stops at the first seed that completes the list, so a change of the traces does no harm. */
    @Test
    void passesAndReachesEachShortcut() {
        List<String> unreached =
                new ArrayList<>(
                        List.of(
                                "probe read-confirmed-by-requester",
                                "probe commit-announcement-not-acknowledged",
                                "early campaigns"));
        for (long seed = 1; seed <= 50 && !unreached.isEmpty(); seed++) {
            Scene scene = SceneGenerator.scene(Family.CRASH, seed, TWENTY_SECONDS);
            World.Run run = new RunPlan(WorkloadKind.DATABASE, Variant.NONE).world(scene).run();
            assertThat(run.violation()).as("seed %d", seed).isNull();
            unreached.removeIf(each -> run.coverage().of(each) > 0);
        }
        assertThat(unreached).isEmpty();
    }
}
