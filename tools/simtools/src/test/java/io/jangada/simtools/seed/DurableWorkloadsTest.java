package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.DurableCase;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.EnumSet;
import java.util.Set;

/**
 * Tests that the workloads with durable state machines pass. The rare cases need the seeds of row
 * 31, and the mutants E1 and up show that the checks can fail.
 */
@Tag("long")
final class DurableWorkloadsTest {
    private static final long TWENTY_SECONDS = 20_000_000_000L;

    private static World.Run run(WorkloadKind workload, Family family, long seed) {
        return workload.world(SceneGenerator.scene(family, seed, TWENTY_SECONDS)).run();
    }

    @Test
    void sameSeedGivesSameRun() {
        World.Run first = run(WorkloadKind.DURABLE_DATABASE, Family.CRASH, 2);
        World.Run second = run(WorkloadKind.DURABLE_DATABASE, Family.CRASH, 2);
        assertThat(second.trace()).isEqualTo(first.trace());
        assertThat(second.coverage().counts()).isEqualTo(first.coverage().counts());
    }

    /** In this seed a member loses the results of two requests with a corrupt checkpoint. */
    @Test
    void resultsThatACorruptCheckpointHeldMayBeMissing() {
        Scene scene = SceneGenerator.scene(Family.SWARM, 75, SeedRunner.FAULT_PHASE_NANOS);
        assertThat(WorkloadKind.DURABLE.world(scene).run().violation()).isNull();
    }

    /** Stops at the first seed that completes the list, so a change of the traces does no harm. */
    @ParameterizedTest
    @EnumSource(names = {"DURABLE", "DURABLE_DATABASE", "DURABLE_SESSIONS"})
    void passesAndReachesCommonCases(WorkloadKind workload) {
        Set<DurableCase> unreached =
                EnumSet.of(
                        DurableCase.STARTED_WITHOUT_UNFLUSHED_TAIL,
                        DurableCase.STARTED_AHEAD_OF_CHECKPOINT,
                        DurableCase.LOG_COMPACTED_WITHOUT_SNAPSHOT,
                        DurableCase.BACKUP_TAKEN);
        for (long seed = 1; seed <= 50 && !unreached.isEmpty(); seed++) {
            World.Run run = run(workload, Family.POWER, seed);
            assertThat(run.violation()).as("seed %d", seed).isNull();
            unreached.removeIf(each -> run.coverage().of(each.label()) > 0);
        }
        assertThat(unreached).isEmpty();
    }
}
