package io.jangada.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Checks the alert rules with promtool, and against the manual. */
final class AlertRulesIT {
    private static final Path TESTS = DeployFiles.PROMETHEUS.resolve("alerts-test.yaml");

    @TempDir private Path folder;

    @Test
    void passTheirUnitTests() {
        Tools.require("promtool");
        ExitResult run = TestProcess.run(folder, List.of("promtool", "test", "rules", "" + TESTS));
        assertThat(run.status()).as(run.out()).isZero();
    }

    @Test
    void eachHasSilentAndFiringTestAndSectionInManual() throws IOException {
        String tests = Files.readString(TESTS);
        String manual =
                Files.readString(DeployFiles.ROOT.resolveSibling("docs/operate/monitoring.md"));
        assertThat(AlertRule.all())
                .isNotEmpty()
                .allSatisfy(rule -> {
                    assertThat(tests)
                            .containsPattern(rule.alert() + ", .*exp_alerts: \\[]")
                            .containsPattern(rule.alert() + "\n.*\n.*\n +- exp_labels");
                    String runbook = String.valueOf(rule.annotations().get("runbook"));
                    assertThat(runbook).isIn(sections(runbook.replaceFirst("#.*", "")));
                    assertThat(manual).contains("`" + rule.alert() + "`");
                });
    }

    private static List<String> sections(String page) throws IOException {
        return Files.readAllLines(DeployFiles.ROOT.resolveSibling(page)).stream()
                .filter(line -> line.matches("#+ .*"))
                .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT))
                .map(title -> page + "#" + title.replace(' ', '-'))
                .toList();
    }
}
