package io.jangada.bench.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Paired;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class TargetResultsTest {
    @Test
    void laterRunReplacesItsRowsAndKeepsOthersInTableOrder(@TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("results.json");
        List<Figure> idle = TargetFigures.idle(Paired.of(1.0, 2.0), Paired.of(3.0, 4.0));
        List<Figure> cli = TargetFigures.cli(Paired.of(0.2, 0.02));
        new TargetResults(file).put(Row.CLI, TargetFigures.cli(Paired.of(1.0, 0.02)));
        new TargetResults(file).put(Row.IDLE, idle);
        new TargetResults(file).put(Row.CLI, cli);

        assertThat(new TargetResults(file).figures())
                .containsExactly(idle.getFirst(), idle.getLast(), cli.getFirst());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[1]", "{\"seconds\": 20}", "{\"cli\": [{}]}", "{\"other\": []}"})
    void rejectsOtherFiles(String content, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("other.json"), content);

        assertThatThrownBy(() -> new TargetResults(file))
                .hasMessageContaining("other.json does not hold results of bench targets");
    }
}
