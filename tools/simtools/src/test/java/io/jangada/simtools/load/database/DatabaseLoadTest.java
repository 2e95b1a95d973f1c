package io.jangada.simtools.load.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.DatabaseCase;
import io.jangada.simtools.seed.WorkloadKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.List;

/**
 * Tests that the database workload passes and reaches all its cases. The mutants D1 and up show
 * that its checks can fail.
 */
@Tag("long")
final class DatabaseLoadTest {
    private static final long TWENTY_SECONDS = 20_000_000_000L;

    private static World.Run run(Family family, long seed) {
        return WorkloadKind.DATABASE
                .world(SceneGenerator.scene(family, seed, TWENTY_SECONDS))
                .run();
    }

    @Test
    void sameSeedGivesSameRun() {
        World.Run first = run(Family.SWARM, 1);
        World.Run second = run(Family.SWARM, 1);
        assertThat(second.trace()).isEqualTo(first.trace());
        assertThat(second.coverage().counts()).isEqualTo(first.coverage().counts());
    }

    @ParameterizedTest
    @EnumSource(names = {"CALM", "CRASH", "POWER", "NETWORK", "DISK", "MEMBERS", "OUTDATED"})
    void databaseAgreesWithModel(Family family) {
        World.Run run = run(family, 7);
        assertThat(run.violation()).isNull();
        assertThat(run.acknowledged()).isGreaterThan(20);
    }

    /**
     * Stops at the first seed that completes the list, so a change of the traces does no harm. It
     * tests the workload; {@link #databaseAgreesWithModel} tests the database.
     */
    @Test
    @Tag("slow")
    void reachesEveryCaseThatItCounts() {
        List<String> unreached = new ArrayList<>(DatabaseCase.labels());
        for (long seed = 1; seed <= 200 && !unreached.isEmpty(); seed++) {
            World.Run run = run(seed % 2 == 0 ? Family.SWARM : Family.OUTDATED, seed);
            assertThat(run.violation()).as("seed %d", seed).isNull();
            unreached.removeIf(label -> run.coverage().of(label) > 0);
        }
        assertThat(unreached).isEmpty();
    }
}
