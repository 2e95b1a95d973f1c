package io.jangada.simtools.backup;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.jangada.sim.internal.chance.KeyedRandom;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

final class StandbyCopyBackupTest {
    @Test
    void everyStoreThatACopyReplacesStaysRestorable(@TempDir Path folder) {
        for (long seed = 1; seed <= 60; seed++) {
            var experiment =
                    new CopyExperiment(
                            seed, KeyedRandom.of(seed, "test", 0), folder.resolve("scratch"));
            assertThatCode(experiment::run).as("seed %d", seed).doesNotThrowAnyException();
        }
    }
}
