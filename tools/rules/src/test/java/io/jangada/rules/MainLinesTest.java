package io.jangada.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The main code does not grow: each folder has a ceiling on the lines of its Java files under
 * {@code src/main}, with comments and blank lines. A change that ends below a ceiling lowers it.
 */
final class MainLinesTest {
    @ParameterizedTest
    @CsvSource({"library, 128136", "server, 128766", "tools, 46664", "examples, 1034"})
    void folderStaysWithinItsCeiling(String folder, long ceiling) {
        long lines = countMainLines(ProjectModule.root().resolve(folder));

        assertThat(lines)
                .withFailMessage(
                        "%s/ has %d lines of main Java, %d more than its ceiling in MainLinesTest."
                                + " Delete what the change makes obsolete, or merge two mechanisms"
                                + " that do one job. Do not pack the code or cut its comments.",
                        folder, lines, lines - ceiling)
                .isLessThanOrEqualTo(ceiling);
    }

    @Test
    void countsEveryLineOfMainJavaAndNothingElse(@TempDir Path folder) throws IOException {
        for (String file :
                List.of(
                        "src/main/java/A.java",
                        "module/src/main/java/B.java",
                        "module/src/main/resources/notes.txt",
                        "module/src/test/java/BTest.java",
                        "module/target/sources/src/main/java/Generated.java")) {
            Path path = folder.resolve(file);
            Files.createDirectories(path.resolveSibling(""));
            Files.writeString(path, "// A comment.\n\nclass A {}\n");
        }

        assertThat(countMainLines(folder)).isEqualTo(6);
    }

    private static long countMainLines(Path folder) {
        return SourceTree.files(folder).stream()
                .filter(file -> file.matches("(.*/)?src/main/.*\\.java"))
                .mapToLong(file -> SourceTree.read(folder.resolve(file)).lines().count())
                .sum();
    }
}
