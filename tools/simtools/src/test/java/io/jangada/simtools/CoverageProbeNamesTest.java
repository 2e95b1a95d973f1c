package io.jangada.simtools;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

final class CoverageProbeNamesTest {
    private static final Pattern HIT = Pattern.compile("probes\\s*\\.hit\\([^;]*;");
    private static final Pattern PROBE_NAME = Pattern.compile("\"([^\"]+)\"");

    private static final Pattern RECOVERY = Pattern.compile("\"(recovery-[^\" ]+)\"");

    @Test
    void listsEveryProbeInTheSources() throws IOException {
        Set<String> found = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("../../library/raft/src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                for (MatchResult hit : HIT.matcher(Files.readString(file)).results().toList()) {
                    PROBE_NAME.matcher(hit.group()).results().forEach(m -> found.add(m.group(1)));
                }
            }
        }
        assertThat(found).hasSizeGreaterThan(20);
        try (Stream<Path> files =
                Files.list(
                        Path.of(
                                "../../library/sim/src/main/java/io/jangada/sim/internal/cluster"))) {
            for (Path file : files.toList()) {
                RECOVERY.matcher(Files.readString(file))
                        .results()
                        .forEach(m -> found.add(m.group(1)));
            }
        }
        assertThat(CoverageProbeNames.ALL).containsExactlyInAnyOrderElementsOf(found);
    }
}
