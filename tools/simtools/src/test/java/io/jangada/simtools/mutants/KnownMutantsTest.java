package io.jangada.simtools.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.simtools.Main;
import io.jangada.testing.Tools;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Checks that each mutant is killed by its known seed, or else by one of 200 others, and that the
 * unmutated code passes the same seeds. With {@code -Dmutants.since=COMMIT} it takes only the
 * mutants within twenty lines of a change since that commit.
 */
@Tag("long")
@Timeout(value = 1, unit = TimeUnit.HOURS)
final class KnownMutantsTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final MutantRunner.SearchLimits LIMITS =
            new MutantRunner.SearchLimits(1, 200, Duration.ofMinutes(10).toNanos(), true);
    private static final int MUTANTS_MIN = 50;

    @Test
    @SuppressWarnings("SystemOut")
    void everyMutantIsKilledByItsExpectedInvariant(@TempDir Path directory) throws Exception {
        List<Mutant> all = MutantCatalogue.read(ROOT);
        assertThat(all).hasSizeGreaterThan(MUTANTS_MIN);
        String ids = System.getProperty("mutants.ids", ".*");
        Predicate<SourceEdit> changed = changedSince(System.getProperty("mutants.since"));
        // The first mutant always runs, so that the tools are tested too.
        List<Mutant> selected =
                all.stream()
                        .filter(each -> each.id().matches(ids))
                        .filter(each ->
                                each.equals(all.getFirst())
                                        || each.edits().stream().anyMatch(changed))
                        .toList();
        List<MutantResult> results;
        try (var compiler = new MutantCompiler(ROOT, System.getProperty("java.class.path"))) {
            results =
                    new MutantRunner(compiler, LIMITS, System::nanoTime, System.out::println)
                            .run(
                                    selected,
                                    tasks -> tasks.stream().map(Supplier::get).toList(),
                                    new RedefiningSwapper(InstrumentationAgent.load(directory)));
        }
        assertThat(results)
                .isNotEmpty()
                .filteredOn(result -> !result.isSuccess() || result.hasUnexpectedKiller())
                .isEmpty();
    }

    /** Where git cannot tell, as in a shallow clone, every file counts as changed. */
    private static Predicate<SourceEdit> changedSince(@Nullable String commit) throws Exception {
        if (commit == null || Tools.find("git").isEmpty()) {
            return _ -> true;
        }
        Process git =
                new ProcessBuilder(
                                "git",
                                "diff",
                                "--no-color",
                                "--no-ext-diff",
                                "--find-renames",
                                "-l0",
                                "--no-prefix",
                                "--unified=20",
                                commit,
                                "--",
                                "*/src/main/*.java")
                        .directory(ROOT.toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try (BufferedReader output = git.inputReader()) {
            Predicate<SourceEdit> changed = shownIn(output.lines().toList());
            return git.waitFor() == 0 ? changed : _ -> true;
        }
    }

    /** Tests whether the new side of a diff has the whole text that an edit replaces. */
    private static Predicate<SourceEdit> shownIn(List<String> diff) {
        Map<String, StringBuilder> files = new HashMap<>();
        StringBuilder text = new StringBuilder();
        for (String line : diff) {
            if (line.startsWith("+++ ")) {
                text = new StringBuilder();
                files.put(line.substring(4), text);
            } else if (line.startsWith("+") || line.startsWith(" ")) {
                text.append(line.substring(1)).append('\n');
            }
        }
        return edit ->
                files.containsKey(edit.file()) && files.get(edit.file()).indexOf(edit.find()) >= 0;
    }

    @Test
    void selectsTheMutantsNearAChange() {
        assertThat(shownIn(List.of("+++ A.java", " near", "-old", "+new", "+++ B.java", "+far")))
                .accepts(new SourceEdit("A.java", "near\nnew", ""))
                .rejects(new SourceEdit("A.java", "far", ""), new SourceEdit("C.java", "near", ""));
    }

    @Test
    @Tag("slow")
    void commandKillsMutantsInClassLoadersOfTheirOwn() {
        System.setProperty("jangada.root", ROOT.toString());
        assertThat(Main.run("sim", "--mutant", "M1,X1")).isZero();
    }
}
