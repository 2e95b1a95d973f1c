package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.HostCase;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.stream.LongStream;

final class HostsWorkloadTest {
    private static final long TWENTY_SECONDS = 20_000_000_000L;

    @Test
    @Tag("long")
    void groupsSurvivePowerCutsAndFallSilentTheSameWayTwice() {
        Scene scene =
                LongStream.iterate(1, seed -> seed + 1)
                        .mapToObj(seed -> SceneGenerator.scene(Family.POWER, seed, TWENTY_SECONDS))
                        .filter(drawn -> drawn.setup().members() == 3)
                        .findFirst()
                        .orElseThrow();

        World.Run run = WorkloadKind.HOSTS.world(scene).run();

        assertThat(run.violation()).isNull();
        assertThat(run.coverage().of("healed")).isEqualTo(3);
        assertThat(run.coverage().counts())
                .containsKeys(
                        HostCase.POWER_CUT_IN_SHARED_WRITE.label(),
                        HostCase.FAILOVER_WITHOUT_REQUEST.label(),
                        HostCase.FIRST_ELECTION_AT_ONCE.label(),
                        HostCase.SLOWED_LEADER_REPLACED.label(),
                        HostCase.HOST_DRAINED.label(),
                        HostCase.ALL_GROUPS_SILENT.label());
        assertThat(WorkloadKind.HOSTS.world(scene).run().trace()).isEqualTo(run.trace());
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
