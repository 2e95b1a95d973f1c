package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.HostCase;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

final class HostsWorkloadTest {
    private static final long TWENTY_SECONDS = 20_000_000_000L;

    /** Any change to a member can shift the cases that one seed reaches. */
    private static final int SCENES_MAX = 5;

    @Test
    @Tag("long")
    void groupsSurvivePowerCutsAndFallSilentTheSameWayTwice() {
        List<Scene> scenes =
                LongStream.iterate(1, seed -> seed + 1)
                        .mapToObj(seed -> SceneGenerator.scene(Family.POWER, seed, TWENTY_SECONDS))
                        .filter(drawn -> drawn.setup().members() == 3)
                        .limit(SCENES_MAX)
                        .toList();
        Set<String> unreached =
                Stream.of(
                                HostCase.POWER_CUT_IN_SHARED_WRITE,
                                HostCase.FAILOVER_WITHOUT_REQUEST,
                                HostCase.FIRST_ELECTION_AT_ONCE,
                                HostCase.SLOWED_LEADER_REPLACED,
                                HostCase.HOST_DRAINED,
                                HostCase.ALL_GROUPS_SILENT)
                        .map(HostCase::label)
                        .collect(Collectors.toCollection(TreeSet::new));

        for (int i = 0; i < SCENES_MAX && !unreached.isEmpty(); i++) {
            World.Run run = WorkloadKind.HOSTS.world(scenes.get(i)).run();

            assertThat(run.violation()).isNull();
            assertThat(run.coverage().of("healed")).isEqualTo(3);
            unreached.removeAll(run.coverage().counts().keySet());
            if (i == 0) {
                assertThat(WorkloadKind.HOSTS.world(scenes.get(i)).run().trace())
                        .isEqualTo(run.trace());
            }
        }

        assertThat(unreached).isEmpty();
    }

    @Test
    void everySeventhSeedOfTheMixAlsoRunsHosts() {
        SeedSelection mix = SeedSelection.of(Family.MIX);

        assertThat(mix.plansInSeries(14))
                .extracting(RunPlan::workload)
                .containsExactly(WorkloadKind.KEY_VALUE, WorkloadKind.DATABASE, WorkloadKind.HOSTS);
        assertThat(mix.plansInSeries(15)).isEqualTo(mix.plans(15));
        assertThat(SeedSelection.parse("mix database").plansInSeries(14)).hasSize(1);
    }
}
