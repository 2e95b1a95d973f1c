package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.ConsistencyCase;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.EnumSet;
import java.util.Set;

/** Tests that the consistency workload passes. The mutants A1 and up show that it can fail. */
@Tag("long")
final class ConsistencyWorkloadTest {
    private static final long TWENTY_SECONDS = 20_000_000_000L;

    private static World.Run run(long seed) {
        return WorkloadKind.CONSISTENCY
                .world(SceneGenerator.scene(Family.CRASH, seed, TWENTY_SECONDS))
                .run();
    }

    @Test
    void sameSeedGivesSameRun() {
        World.Run first = run(2);
        World.Run second = run(2);
        assertThat(second.trace()).isEqualTo(first.trace());
        assertThat(second.coverage().counts()).isEqualTo(first.coverage().counts());
    }

    /** Stops at the first seed that completes the list, so a change of the traces does no harm. */
    @Test
    void passesAndReachesCommonCases() {
        Set<ConsistencyCase> unreached =
                EnumSet.of(
                        ConsistencyCase.AGREED,
                        ConsistencyCase.DISPUTED,
                        ConsistencyCase.REBUILT,
                        ConsistencyCase.STARTED_WITH_ALARM,
                        ConsistencyCase.ALARM_CLEARED_BY_CHECK,
                        ConsistencyCase.ENDED_IN_AGREEMENT);
        for (long seed = 1; seed <= 30 && !unreached.isEmpty(); seed++) {
            World.Run run = run(seed);
            assertThat(run.violation()).as("seed %d", seed).isNull();
            unreached.removeIf(each -> run.coverage().of(each.label()) > 0);
        }
        assertThat(unreached).isEmpty();
    }
}
