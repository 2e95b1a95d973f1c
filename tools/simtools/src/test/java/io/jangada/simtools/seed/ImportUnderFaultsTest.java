package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.SnapshotPolicy;
import io.jangada.sim.internal.cluster.DurabilityCheck;
import io.jangada.sim.internal.run.Variant;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Members join a cluster that keeps no log, and lose power on their way. */
@Tag("long")
final class ImportUnderFaultsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int JOINERS = 2;

    @Test
    void keepsEveryInvariant() {
        long imports = 0;
        for (long seed = 1; seed <= 5; seed++) {
            World.Run run =
                    new RunPlan(WorkloadKind.DATABASE, Variant.NONE).world(scene(seed)).run();
            assertThat(run.violation()).as("seed %d", seed).isNull();
            imports += run.coverage().of(DurabilityCheck.IMPORTED);
        }
        assertThat(imports).isPositive();
    }

    private static Scene scene(long seed) {
        Scene drawn =
                SceneGenerator.scene(
                                seed % 2 == 0 ? Family.POWER : Family.NETWORK, seed, 15 * SECOND)
                        .withClients(2);
        Setup base = drawn.setup();
        var noLog =
                new SnapshotPolicy(
                        1 << 20, 20, 2 * SECOND, 0, 0, 64 << 20, base.snapshots().fetchTimeout());
        var setup =
                new Setup(
                        base.members() + JOINERS,
                        base.voters(),
                        base.core(),
                        base.limits(),
                        base.applyLagMax(),
                        base.proposalsMax(),
                        base.troubled(),
                        base.narrow(),
                        noLog,
                        base.pace());
        List<Fault> troubles = new ArrayList<>(drawn.troubles());
        for (int joiner = 0; joiner < JOINERS; joiner++) {
            int member = base.members() + 1 + joiner;
            long at = (7 + 2 * joiner) * SECOND;
            troubles.add(new Fault.Change(at, 0, Fault.What.JOIN, member, member));
            troubles.add(
                    new Fault.PowerCut(
                            at + (1 + seed % 10) * SECOND / 10, List.of(member), SECOND / 10));
        }
        troubles.sort(Comparator.comparingLong(Fault::at));
        return new Scene(seed, setup, drawn.load(), troubles);
    }
}
