package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.datadir.ConfigLoader;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates the flag reference in docs/reference/configuration.md, and checks that it is current
 * and true.
 */
final class ConfigurationPageTest {
    private static final Path PAGE = Path.of("../../docs/reference/configuration.md");
    private static final String UPDATE_PROPERTY = "jangada.updateConfigurationPage";
    private static final String MARKER =
            "<!-- Everything below is generated from ServerFlags.java by ConfigurationPageTest."
                    + " -->\n";

    /** Flags whose documented default is a description and not a value. */
    private static final Set<String> DESCRIBED_DEFAULTS =
            Set.of(
                    "memory-budget-bytes",
                    "data-dir",
                    "initial-cluster",
                    "cipher-suites",
                    "peer-client-cert-file");

    @Test
    void pageMatchesTheFlags() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(page).contains(MARKER);
        String expected = page.substring(0, page.indexOf(MARKER)) + MARKER + reference();
        if (Boolean.getBoolean(UPDATE_PROPERTY)) {
            Files.writeString(PAGE, expected);
        }
        assertThat(Files.readString(PAGE))
                .as(
                        "docs/reference/configuration.md is out of date; regenerate it with: mvn"
                                + " -pl :server -am package -Dtest=ConfigurationPageTest"
                                + " -Dsurefire.failIfNoSpecifiedTests=false -D%s=true",
                        UPDATE_PROPERTY)
                .isEqualTo(expected);
    }

    @Test
    void documentedDefaultsGiveTheDefaultConfiguration() throws StartupException {
        List<String> arguments = new ArrayList<>();
        for (Flag<?> flag : supportedFlags()) {
            if (!flag.shownDefault().isEmpty() && !DESCRIBED_DEFAULTS.contains(flag.name())) {
                // A remark may follow the value.
                arguments.add(
                        "--" + flag.name() + "=" + flag.shownDefault().replaceFirst("[,;] .*", ""));
            }
        }

        assertThat(ConfigLoader.load(Flags.read(arguments, Map.of())))
                .usingRecursiveComparison()
                .ignoringFields("http.patroniDiscovery")
                .isEqualTo(ConfigLoader.load(Flags.read(List.of(), Map.of())));
    }

    @Test
    void everySupportedFlagOccursInATest() throws IOException {
        StringBuilder sources = new StringBuilder();
        for (String root :
                List.of(
                        "src/test/java",
                        "../cli/src/test/java",
                        "../../tools/e2e/src/it/java",
                        "../../tools/testing/src/test")) {
            try (Stream<Path> files = Files.walk(Path.of(root))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (!file.endsWith("ConfigurationPageTest.java")) {
                        sources.append(Files.readString(file));
                    }
                }
            }
        }
        assertThat(supportedFlags())
                .extracting(Flag::name)
                .allMatch(name -> sources.indexOf("-" + name) >= 0);
    }

    private static List<Flag<?>> supportedFlags() {
        return ServerFlags.GROUPS.stream().flatMap(group -> group.flags().stream()).toList();
    }

    private static String reference() {
        StringBuilder text = new StringBuilder();
        for (ServerFlags.Group group : ServerFlags.GROUPS) {
            text.append("\n### ").append(group.title()).append("\n\n");
            text.append("| flag | default | description |\n|---|---|---|\n");
            for (Flag<?> flag : group.flags()) {
                String value = flag.isSwitch() ? "" : " " + flag.placeholder();
                text.append(
                        row(
                                "`--" + flag.name() + value + "`",
                                markdown(flag.shownDefault()),
                                markdown(flag.description())));
            }
        }
        return text + ignoredFlags() + refusedFlags();
    }

    private static String ignoredFlags() {
        StringBuilder text = new StringBuilder("\n### Ignored flags\n\n");
        text.append(
                "These flags of etcd 3.4 to 3.7 are accepted with a warning and have no"
                        + " effect.\n\n");
        text.append("| flags | reason |\n|---|---|\n");
        for (KnownFlags.IgnoredGroup group : KnownFlags.IGNORED_GROUPS) {
            SortedSet<String> names = new TreeSet<>(group.withValue());
            names.addAll(group.switches());
            text.append(row(list(names), markdown(group.reason())));
        }
        text.append(row(list(KnownFlags.OBSOLETE), "Flags of etcd 0.4, which etcd ignores too."));
        text.append(row("`--experimental-NAME`", "The same as `--NAME`."));
        return text.toString();
    }

    private static String refusedFlags() {
        return "\n### Refused flags\n\n| flags | result |\n|---|---|\n"
                + row(
                        list(KnownFlags.DISCOVERY),
                        "The member does not start unless `--initial-cluster` is set too, because"
                                + " it would form a cluster of its own.")
                + row(
                        "`--proxy`, unless it is `off`",
                        "The member does not start, because it would form a cluster instead.")
                + row(
                        "`--wal-dir`",
                        "The member does not start. The write-ahead log is always in the data"
                                + " directory.")
                + row(
                        "any other flag",
                        "The member does not start, and suggests a similar flag if there is one.");
    }

    private static String list(Collection<String> names) {
        return names.stream()
                .sorted()
                .map(name -> "`--" + name + "`")
                .collect(Collectors.joining(", "));
    }

    /** Formats flag names, wildcards and URLs as code. */
    private static String markdown(String text) {
        return text.replaceAll("--[a-z*-]+|\\w*\\*|https?://[\\w.:]*\\w|jwt,\\S*\\w", "`$0`");
    }

    private static String row(String... cells) {
        return Stream.of(cells)
                .map(cell -> cell.replace("|", "\\|"))
                .collect(Collectors.joining(" | ", "| ", " |\n"));
    }
}
