package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.cluster.GrayFailure;
import io.jangada.sim.internal.cluster.SickMembers;
import io.jangada.sim.internal.run.Variant;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.stream.LongStream;

/** Runs each sickness on the leader, a follower and all members of a cluster of three. */
@Tag("long")
final class SickMembersTest {
    static List<GrayFailure> sampleForHosts() {
        return Sampling.every(4, List.of(GrayFailure.values()));
    }

    @ParameterizedTest
    @EnumSource
    void singleGroup(GrayFailure grayFailure) {
        run(WorkloadKind.KEY_VALUE, grayFailure);
    }

    @ParameterizedTest
    @MethodSource("sampleForHosts")
    void hosts(GrayFailure grayFailure) {
        run(WorkloadKind.HOSTS, grayFailure);
    }

    private static void run(WorkloadKind workload, GrayFailure grayFailure) {
        Scene scene =
                LongStream.iterate(1, seed -> seed + 1)
                        .filter(seed -> SickMembers.grayFailureOf(seed) == grayFailure)
                        .mapToObj(seed ->
                                SceneGenerator.scene(
                                        Family.CALM, seed, SeedRunner.FAULT_PHASE_NANOS))
                        .filter(drawn -> drawn.setup().members() == 3)
                        .findFirst()
                        .orElseThrow();

        World.Run run = new RunPlan(workload, Variant.SICK_MEMBER).world(scene).run();

        assertThat(run.violation()).as("seed %d", scene.seed()).isNull();
        for (SickMembers.Target target : SickMembers.Target.values()) {
            assertThat(run.coverage().counts()).containsKey(SickMembers.label(grayFailure, target));
        }
    }
}
