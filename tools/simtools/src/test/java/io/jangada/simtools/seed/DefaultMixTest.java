package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.sim.internal.run.ConfiguredWorld;
import io.jangada.sim.internal.run.Variant;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.DurableCase;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.SessionCase;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.Coverage;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.KeyValueLoad;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Checks that the simulator's default is the member that ships. */
final class DefaultMixTest {
    private static final long TEN_SECONDS = 10_000_000_000L;
    private static final String SHORTCUT = "probe commit-announcement-not-acknowledged";
    private static final String EARLY = "early campaigns";

    /** A cluster of three whose leader crashes. */
    private static Scene scene() {
        Scene calm =
                LongStream.iterate(1, seed -> seed + 1)
                        .mapToObj(seed -> SceneGenerator.scene(Family.CALM, seed, TEN_SECONDS))
                        .filter(scene -> scene.setup().members() == 3)
                        .findFirst()
                        .orElseThrow();
        return calm.with(List.of(new Fault.Crash(TEN_SECONDS * 7 / 10, 0, TEN_SECONDS / 4)));
    }

    private static Coverage run(ConfiguredWorld<?> world) {
        World.Run run = world.run();
        assertThat(run.violation()).isNull();
        return run.coverage();
    }

    private static Coverage run(String selection) {
        Scene scene = scene();
        return run(SeedSelection.parse(selection).plans(scene.seed()).getFirst().world(scene));
    }

    @Test
    void oneRunHasEveryShippedFeature() {
        assertThat(run(KeyValueLoad.world(scene())).counts())
                .containsKeys(
                        EARLY,
                        SHORTCUT,
                        "boot accepted",
                        DurableCase.STARTED_FROM_STORED_STATE.label(),
                        SessionCase.TABLES_COMPARED.label());
    }

    @Test
    void oldReleaseKeepsTheClusterVersionFromRising() {
        assertThat(run("calm variant=old-release").counts())
                .containsKeys(SHORTCUT, SessionCase.TABLES_COMPARED.label())
                .doesNotContainKey("cluster version raised");
    }

    @Test
    void defaultSeedsDrawEveryVariantThatIsNotScripted() {
        assertThat(
                        LongStream.rangeClosed(1, 100)
                                .mapToObj(seed ->
                                        SeedSelection.of(Family.MIX).plans(seed).getFirst()))
                .extracting(RunPlan::variant)
                .hasSameElementsAs(
                        Stream.of(Variant.values()).filter(each -> !each.isScripted()).toList());
    }

    @Test
    void refusesVariantOfAnotherWorkload() {

        assertThatThrownBy(() -> SeedSelection.parse("mix repair variant=old-release"))
                .hasMessageStartingWith("--variant requires");
        assertThatThrownBy(() -> SeedSelection.parse("mix variant=flood"))
                .hasMessageStartingWith("no such variant: flood; use one of none, ");
    }
}
