package io.jangada.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.maven.artifact.versioning.ComparableVersion;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that no shipped library has a vulnerability listed in {@code known-faults.tsv}. */
final class KnownVulnerabilitiesTest {
    private static final List<Vulnerability> VULNERABILITIES =
            SourceTree.read(
                            ProjectModule.root()
                                    .resolve("tools/rules/src/test/resources/known-faults.tsv"))
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(Vulnerability::of)
                    .toList();

    /**
     * The version starts at the first digit after a dash. Some jars have a platform suffix after
     * it.
     */
    private static final Pattern JAR =
            Pattern.compile("(.+?)-(\\d.*?)(-(linux|osx|windows).*)?.jar");

    @Test
    void noShippedLibraryIsVulnerable() throws IOException {
        Set<String> jars = new TreeSet<>();
        for (String module : List.of("server", "cli", "playground", "examples")) {
            Path folder = ProjectModule.folderOf(module).resolve("target/lib");
            try (Stream<Path> files = Files.list(folder)) {
                files.forEach(file -> jars.add(String.valueOf(file.getFileName())));
            }
        }
        assertThat(jars)
                .hasSizeGreaterThan(40)
                .anyMatch(jar -> jar.startsWith("netty-codec-http2"));
        assertThat(jars.stream().flatMap(KnownVulnerabilitiesTest::vulnerabilities)).isEmpty();
    }

    @Test
    void detectsVulnerableVersions() {
        assertThat(vulnerabilities("jackson-core-2.21.0.jar"))
                .anyMatch(line -> line.contains("2.21.7"));
        assertThat(vulnerabilities("netty-codec-http-4.2.17.Final.jar")).isNotEmpty();
        assertThat(vulnerabilities("netty-codec-http-4.2.18.Final.jar")).isEmpty();
        assertThat(vulnerabilities("netty-codec-http-4.2.0.Beta1.jar")).isNotEmpty();
        assertThat(vulnerabilities("guava-33.6.0-jre.jar")).hasSize(1);
        assertThat(vulnerabilities("guava-33.7.2-jre.jar")).isEmpty();
        assertThat(vulnerabilities("netty-tcnative-boringssl-static-2.0.83.Final-linux-x86_64.jar"))
                .hasSize(1);
        assertThat(vulnerabilities("nobody-knows-1.0.jar")).isEmpty();
    }

    private static Stream<String> vulnerabilities(String jar) {
        Matcher name = JAR.matcher(jar);
        assertThat(name.matches()).as(jar).isTrue();
        ComparableVersion version = new ComparableVersion(name.group(2));
        return VULNERABILITIES.stream()
                .filter(vulnerability -> vulnerability.affects(name.group(1), version))
                .map(vulnerability ->
                        jar
                                + " has "
                                + vulnerability.description()
                                + ": upgrade to "
                                + vulnerability.fixed());
    }

    /**
     * One line of the list: the versions from {@code introduced} up to, but excluding, {@code
     * fixed} are affected.
     */
    private record Vulnerability(
            String library,
            ComparableVersion introduced,
            ComparableVersion fixed,
            String description) {
        static Vulnerability of(String line) {
            String[] fields = line.split("\t", 5);
            return new Vulnerability(
                    fields[0].substring(fields[0].indexOf(':') + 1),
                    new ComparableVersion(fields[1]),
                    new ComparableVersion(fields[2]),
                    fields[3] + " (" + fields[4] + ")");
        }

        boolean affects(String name, ComparableVersion version) {
            return library.equals(name)
                    && version.compareTo(introduced) >= 0
                    && version.compareTo(fixed) < 0;
        }
    }
}
