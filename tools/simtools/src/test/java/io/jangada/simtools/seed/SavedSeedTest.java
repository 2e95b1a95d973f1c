package io.jangada.simtools.seed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/** Tests the parser of seed files, and that seeds keep their meaning within a generator version. */
final class SavedSeedTest {
    @Test
    void parsesFamiliesAndSeeds() {
        assertThat(
                        SavedSeed.parse(
                                List.of(
                                        "# why",
                                        "worlds " + SceneGenerator.WORLDS,
                                        "",
                                        "mix 178",
                                        " power  3")))
                .containsExactly(new SavedSeed(Family.MIX, 178), new SavedSeed(Family.POWER, 3));
    }

    @ParameterizedTest
    @CsvSource({
        "mix, 'line 2: expected FAMILY SEED, but found: mix'",
        "mix x, 'line 2: expected FAMILY SEED, but found: mix x'",
        "mix 1 2, 'line 2: expected FAMILY SEED, but found: mix 1 2'",
        "worlds 1, line 2: seeds of generator version 1 produce different runs",
        "# none, the file contains no seeds"
    })
    void explainsUnusableFile(String line, String why) {
        assertThatThrownBy(() -> SavedSeed.parse(List.of("# first", line)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(why);
    }

    @Test
    void namesUnknownFamily() {
        assertThatThrownBy(() -> SavedSeed.parse(List.of("worm 1")))
                .hasMessageStartingWith("line 1: no such family: worm");
    }

    /**
     * If you change the generator on purpose, increment {@link SceneGenerator#WORLDS} and update
     * the hash. If you only add a family and every other seed keeps its scene, update only the
     * hash.
     */
    @Test
    void scenesAreStableWithinGeneratorVersion() {
        int hash = 0;
        for (Family family : Family.values()) {
            for (long seed = 1; seed <= 20; seed++) {
                hash =
                        31 * hash
                                + SceneGenerator.scene(family, seed, SeedRunner.FAULT_PHASE_NANOS)
                                        .toString()
                                        .hashCode();
            }
        }
        assertThat("worlds %d: %08x".formatted(SceneGenerator.WORLDS, hash))
                .isEqualTo("worlds 5: ddfab7c2");
    }
}
