package io.jangada.sim.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.load.KeyValueLoad;
import io.jangada.sim.world.Profile;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.stream.LongStream;

/**
 * A leader confirms a raise of the cluster version with a heartbeat round, which may exceed its
 * limit on reads. That does not violate I22 in any workload.
 */
@Tag("long")
final class ReadsReserveTest {
    private static final long FAULT_PHASE_NANOS = 3_000_000_000L;
    private static final int SCENES = Sampling.count(2, 6);

    /** Enough clients to keep the two places for reads of a narrow setup taken. */
    private static final KeyValueLoad.Size BUSY = new KeyValueLoad.Size(24, 16, 10_000_000, 16);

    @ParameterizedTest
    @EnumSource(names = {"SESSIONS", "ROLLING_UPGRADE", "REPAIR"})
    void versionRaiseMayExceedLimitOnReads(WorkloadKind workload) {
        List<Scene> narrowScenes =
                LongStream.iterate(1, seed -> seed + 1)
                        .mapToObj(seed -> Draw.scene(Family.MIX, seed, FAULT_PHASE_NANOS))
                        .filter(scene -> scene.setup().narrow())
                        .limit(SCENES)
                        .toList();
        for (Scene scene : narrowScenes) {
            Scene busy = new Scene(scene.seed(), scene.setup(), BUSY, List.of());
            // Only in this profile does the allowance depend on the workload.
            RunPlan plan = new RunPlan(workload, Profile.LEGACY, null);
            assertThat(plan.world(busy).run().violation()).as("seed %d", scene.seed()).isNull();
        }
    }
}
