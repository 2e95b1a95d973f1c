package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps the tutorial, its project and this release in step. The project is outside the reactor, and
 * {@code dist/test/libraries} builds and runs it.
 */
class TutorialTest {
    private static final Path PROJECT = Path.of("ledger");

    @Test
    void pageQuotesTheProject() throws IOException {
        StringBuilder sources = new StringBuilder();
        try (Stream<Path> files = Files.walk(PROJECT.resolve("src"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sources.append(withoutSpace(Files.readString(file)));
            }
        }

        assertThat(matches(Path.of("../docs/develop/tutorial.md"), "(?s)```java\\n(.*?)```"))
                .isNotEmpty()
                .filteredOn(block -> sources.indexOf(withoutSpace(block)) < 0)
                .as("code blocks that are not in the project")
                .isEmpty();
    }

    @Test
    void projectDependsOnThisRelease() throws IOException {
        String release = matches(Path.of("../pom.xml"), "<version>(.*)</version>").getFirst();

        assertThat(matches(PROJECT.resolve("pom.xml"), "<jangada.version>(.*)</jangada.version>"))
                .containsExactly(release);
    }

    private static List<String> matches(Path file, String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static String withoutSpace(String code) {
        return code.replaceAll("\\s", "");
    }
}
