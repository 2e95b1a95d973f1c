package io.jangada.rules;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.testing.Tools;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A program that follows the last release's manual keeps working: each Java sample of that manual
 * stands unchanged in a test or an example that CI compiles and runs. A sample that an upgrade step
 * of the changelog replaces would be listed here.
 */
final class ReleasedManualTest {
    /** Release 0.8.0. */
    private static final String RELEASE = "1948fdf4fff9e69781ea024fe6367b6606fbc54f";

    private static final Path ROOT = ProjectModule.root();
    private static final Pattern JAVA_BLOCK = Pattern.compile("(?s)```java\\n(.*?)```");

    @Test
    void everySampleIsCompiledAndRun() throws Exception {
        Tools.require("git");
        String code =
                SourceTree.files(ROOT).stream()
                        .filter(file ->
                                file.matches("(examples/.*|.*/src/(test|it)/java/.*)\\.java"))
                        .map(file -> normalize(SourceTree.read(ROOT.resolve(file))))
                        .collect(Collectors.joining("\n"));

        List<String> samples = new ArrayList<>();
        for (String page :
                git("grep", "-l", "```java", RELEASE, "--", "README.md", "docs").lines().toList()) {
            // The code between these parts of a sample is the reader's own.
            JAVA_BLOCK
                    .matcher(git("show", page))
                    .results()
                    .flatMap(block -> Stream.of(block.group(1).split("(?<=start\\(\\);)|(?m)^…$")))
                    .forEach(samples::add);
        }

        assertThat(samples)
                .hasSizeGreaterThan(40)
                .filteredOn(sample -> code.indexOf(normalize(sample)) < 0)
                .as("samples that no test runs")
                .isEmpty();
    }

    /**
     * Drops what a test adds or leaves out: imports, comments, assertions, {@code @Override}, the
     * class that holds a sample's class, and {@code at} around a place.
     */
    private static String normalize(String code) {
        return code.replaceAll("(?m)^import .*|(?<!:)// .*|assertThat\\([^;]*;", "")
                .replaceAll("@Override|\\bGuideTest\\.", "")
                .replaceAll("\\s", "")
                .replaceAll("(?<![\\w.])at\\((\"[^\"]*\")\\)", "$1");
    }

    private static String git(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("git", "-C", ROOT.toString()));
        command.addAll(List.of(arguments));
        Process git = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(git.getInputStream().readAllBytes(), UTF_8);
        Tools.require(
                git.waitFor() == 0,
                "the history lacks the last release; run git fetch --unshallow: " + output);
        return output;
    }
}
