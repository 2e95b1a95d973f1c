package io.jangada.sim.internal.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.KeyValueLoad;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Comparator;
import java.util.List;

/** Tests that the scripted families produce the fault patterns that they describe. */
@Tag("long")
final class ScriptedFaultsTest {
    private static final long LENGTH = 30_000_000_000L;

    private static Scene scene(Family family, long seed) {
        return SceneGenerator.scene(family, seed, LENGTH);
    }

    @Test
    void faultsAreSortedAndClusterHasSeveralMembers() {
        for (Family family :
                List.of(
                        Family.SUCCESSION,
                        Family.AHEAD,
                        Family.HEIRS,
                        Family.OUTDATED,
                        Family.AUDIENCE,
                        Family.REPLACEMENT,
                        Family.UNHEARD,
                        Family.IMPATIENT)) {
            for (long seed = 1; seed <= 50; seed++) {
                Scene scene = scene(family, seed);
                assertThat(scene.setup().members()).isGreaterThan(1);
                assertThat(scene.troubles())
                        .isNotEmpty()
                        .isSortedAccordingTo(Comparator.comparingLong(Fault::at))
                        .allMatch(trouble -> trouble.at() < LENGTH);
            }
        }
    }

    @Test
    void leaderChurnElectsManyLeaders() {
        long leaders = 0;
        for (long seed = 1; seed <= 2; seed++) {
            World.Run run = KeyValueLoad.world(scene(Family.SUCCESSION, seed)).run();
            assertThat(run.violation()).as("seed %d", seed).isNull();
            leaders += run.leaders();
        }
        assertThat(leaders).isGreaterThan(20);
    }

    @Test
    void highTermStaleLogMutesTransferTargetUntilAllCrash() {
        for (long seed = 1; seed <= 50; seed++) {
            Scene scene = scene(Family.AHEAD, seed);
            int members = scene.setup().members();
            List<Fault> all = scene.troubles();
            List<Fault> last = all.subList(all.size() - members - 2, all.size());
            assertThat(last.getFirst()).isInstanceOf(Fault.Transfer.class);
            int chosen = ((Fault.Transfer) last.getFirst()).member();
            Fault.Cut cut = (Fault.Cut) last.get(1);
            assertThat(cut.links()).hasSize(members - 1);
            assertThat(cut.links()).allMatch(link -> link.from() == chosen);
            assertThat(cut.at() + cut.length()).isEqualTo(LENGTH);
            assertThat(last.subList(2, last.size()))
                    .allMatch(
                            each -> each instanceof Fault.Crash crash && crash.at() == LENGTH - 1);
        }
    }
}
