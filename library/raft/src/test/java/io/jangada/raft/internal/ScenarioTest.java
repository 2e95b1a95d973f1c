package io.jangada.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Replays each file under {@code scenarios}, which holds commands (marked with {@code >}) and their
 * expected output, and compares all lines. With {@code -Dscenarios.write=true} it rewrites the
 * files instead; review them before committing.
 */
class ScenarioTest {
    private static final Path SCENARIOS = Path.of("src", "test", "resources", "scenarios");

    static List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(SCENARIOS)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".txt"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    void outputMatchesTranscript(String name) throws IOException {
        Path file = SCENARIOS.resolve(name);
        List<String> expected = Files.readAllLines(file);

        List<String> actual = Scenario.rerun(expected);

        if (Boolean.getBoolean("scenarios.write")) {
            Files.write(file, actual);
        } else {
            assertThat(actual).containsExactlyElementsOf(expected);
        }
    }

    @Test
    void findsScenarioFiles() throws IOException {
        assertThat(names()).contains("figure6.txt", "figure7.txt", "figure8.txt");
    }
}
