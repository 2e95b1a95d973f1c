package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Test;

/** A clone's build ignores a failed training, and client commands then start slowly. */
final class CliTrainingTest {
    @Test
    void everyTrainedCommandSucceeds() {
        assertThatCode(CliTraining::run).doesNotThrowAnyException();
    }
}
