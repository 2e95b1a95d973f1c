package io.jangada.simtools.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.simtools.Main;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Checks that each mutant is killed by its known seed, or else by one of 200 others, and that the
 * unmutated code passes the same seeds.
 */
@Tag("long")
@Timeout(value = 1, unit = TimeUnit.HOURS)
final class KnownMutantsTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final MutantRunner.SearchLimits LIMITS =
            new MutantRunner.SearchLimits(1, 200, Duration.ofMinutes(10).toNanos(), true);
    private static final int MUTANTS_MIN = 50;

    @Test
    @SuppressWarnings("SystemOut")
    void everyMutantIsKilledByItsExpectedInvariant(@TempDir Path directory) throws Exception {
        List<Mutant> all = MutantCatalogue.read(ROOT);
        assertThat(all).hasSizeGreaterThan(MUTANTS_MIN);
        String ids = System.getProperty("mutants.ids", ".*");
        List<MutantResult> results;
        try (var compiler = new MutantCompiler(ROOT, System.getProperty("java.class.path"))) {
            results =
                    new MutantRunner(compiler, LIMITS, System::nanoTime, System.out::println)
                            .run(
                                    all.stream().filter(each -> each.id().matches(ids)).toList(),
                                    tasks -> tasks.stream().map(Supplier::get).toList(),
                                    new RedefiningSwapper(InstrumentationAgent.load(directory)));
        }
        assertThat(results)
                .isNotEmpty()
                .filteredOn(result -> !result.isSuccess() || result.hasUnexpectedKiller())
                .isEmpty();
    }

    @Test
    @Tag("slow")
    void commandKillsMutantsInClassLoadersOfTheirOwn() {
        System.setProperty("jangada.root", ROOT.toString());
        assertThat(Main.run("sim", "--mutant", "M1,X1")).isZero();
    }
}
