package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.seed.Family;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests the shrinker against a fake bug. */
final class SceneShrinkerTest {
    private static final Violation VIOLATION = new Violation("I8", "wrong");

    /** Simulates a bug that needs a transfer after a clock drift, two clients and one key. */
    private static @Nullable Violation run(Scene scene) {
        List<Fault> troubles = scene.troubles();
        for (int i = 0; i < troubles.size(); i++) {
            if (troubles.get(i) instanceof Fault.Drift) {
                List<Fault> rest = troubles.subList(i, troubles.size());
                boolean found = rest.stream().anyMatch(Fault.Transfer.class::isInstance);
                return found && scene.load().clients() >= 2
                        ? VIOLATION
                        : new Violation("I1", "other");
            }
        }
        return null;
    }

    private static Scene scene() {
        for (long seed = 1; ; seed++) {
            Scene scene = SceneGenerator.scene(Family.SWARM, seed, SeedRunner.FAULT_PHASE_NANOS);
            if (VIOLATION.equals(run(scene)) && scene.troubles().size() > 30) {
                return scene;
            }
        }
    }

    @Test
    void keepsOnlyWhatFailureNeeds() {
        Scene scene = scene();
        SceneShrinker.ShrinkResult shrunk =
                SceneShrinker.shrink(
                        SceneShrinkerTest::run,
                        scene,
                        SeedRunner.FAULT_PHASE_NANOS,
                        VIOLATION,
                        () -> false);
        assertThat(shrunk.scene().troubles())
                .hasSize(2)
                .hasExactlyElementsOfTypes(Fault.Drift.class, Fault.Transfer.class)
                .isSubsetOf(scene.troubles());
        assertThat(shrunk.scene().load().clients()).isBetween(2, 3);
        assertThat(shrunk.scene().load().keys()).isEqualTo(1);
        assertThat(shrunk.runs()).isBetween(10, 300);
    }

    @Test
    void ignoresViolationOfOtherInvariant() {
        Scene scene = scene();
        SceneShrinker.ShrinkResult shrunk =
                SceneShrinker.shrink(
                        SceneShrinkerTest::run,
                        scene,
                        SeedRunner.FAULT_PHASE_NANOS,
                        new Violation("I2", "unseen"),
                        () -> false);
        assertThat(shrunk.scene()).isEqualTo(scene);
    }

    @Test
    void stopsOnRequest() {
        Scene scene = scene();
        SceneShrinker.ShrinkResult shrunk =
                SceneShrinker.shrink(
                        SceneShrinkerTest::run,
                        scene,
                        SeedRunner.FAULT_PHASE_NANOS,
                        VIOLATION,
                        () -> true);
        assertThat(shrunk.runs()).isZero();
        assertThat(shrunk.scene()).isEqualTo(scene);
    }
}
