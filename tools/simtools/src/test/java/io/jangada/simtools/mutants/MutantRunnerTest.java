package io.jangada.simtools.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

class MutantRunnerTest {
    private static final MutantRunner.SearchLimits LIMITS =
            new MutantRunner.SearchLimits(1, 100, 1_000_000_000L, false);

    private static final MutantRunner.TaskRunner SEQUENTIAL =
            work -> work.stream().map(Supplier::get).toList();

    @TempDir Path folder;
    private final List<String> events = new ArrayList<>();
    private FakeRepository repository;
    private long nanos;

    @BeforeEach
    void createRepository() throws IOException {
        repository = FakeRepository.in(folder);
    }

    @Test
    void reportsKillingInvariantAndNumberOfSeeds() throws IOException, InterruptedException {
        List<MutantResult> rows =
                run(LIMITS, FakeRepository.mutant("calm", FakeRepository.limit("4")));
        assertThat(rows).hasSize(2);
        assertThat(rows.getLast().id()).isEqualTo(MutantResult.UNMUTATED);
        assertThat(rows.getLast().verdict()).isEqualTo(new MutantVerdict.Survived(5, 0));
        assertThat(rows.getFirst().verdict())
                .isEqualTo(new MutantVerdict.Killed("I8", "I8 seed 5: the limit is 4", 5, 0));
        assertThat(rows)
                .allMatch(MutantResult::isSuccess)
                .noneMatch(MutantResult::hasUnexpectedKiller);
        assertThat(events).containsExactly("M1 another limit true", "none sim calm true");
    }

    @Test
    void countsSeedsFromFirstSeed() throws IOException, InterruptedException {
        MutantRunner.SearchLimits limits =
                new MutantRunner.SearchLimits(1000, 100, 1_000_000_000L, false);
        assertThat(
                        run(limits, FakeRepository.mutant("calm", FakeRepository.limit("4")))
                                .getFirst()
                                .verdict())
                .isEqualTo(new MutantVerdict.Killed("I8", "I8 seed 1000: the limit is 4", 1, 0));
    }

    @Test
    void triesKnownSeedFirstWhenEnabled() throws IOException, InterruptedException {
        Mutant mutant =
                FakeRepository.mutant(MutantEngine.SIM, "calm", 77, FakeRepository.limit("4"));
        MutantRunner.SearchLimits limits =
                new MutantRunner.SearchLimits(1, 100, 1_000_000_000L, true);
        assertThat(run(limits, mutant))
                .extracting(MutantResult::verdict)
                .containsExactly(
                        new MutantVerdict.Killed("I8", "I8 seed 77: the limit is 4", 1, 0),
                        new MutantVerdict.Survived(1, 0));
        Mutant moved =
                FakeRepository.mutant(MutantEngine.SIM, "calm", 2, FakeRepository.limit("4"));
        assertThat(run(limits, moved).getFirst().verdict())
                .isEqualTo(new MutantVerdict.Killed("I8", "I8 seed 5: the limit is 4", 5, 0));
    }

    @Test
    void undetectedMutantSurvives() throws IOException, InterruptedException {
        MutantRunner.SearchLimits few = new MutantRunner.SearchLimits(1, 4, 1_000_000_000L, false);
        MutantResult row =
                run(few, FakeRepository.mutant("calm", FakeRepository.limit("4"))).getFirst();
        assertThat(row.verdict()).isEqualTo(new MutantVerdict.Survived(4, 0));
        assertThat(row.isSuccess()).isFalse();
    }

    /** Each clock reading advances 0.6 s, so only the batches {1} and {2, 3} run. */
    @Test
    void stopsAtTimeLimit() throws IOException, InterruptedException {
        MutantRunner.SearchLimits hasty =
                new MutantRunner.SearchLimits(1, 100, 1_500_000_000L, false);
        List<MutantResult> rows;
        try (MutantCompiler compiler = repository.compiler()) {
            rows =
                    new MutantRunner(compiler, hasty, () -> nanos += 600_000_000L, this::onResult)
                            .run(
                                    List.of(
                                            FakeRepository.mutant(
                                                    "calm", FakeRepository.limit("4"))),
                                    SEQUENTIAL);
        }
        assertThat(((MutantVerdict.Survived) rows.getFirst().verdict()).seeds()).isEqualTo(3);
    }

    @Test
    void missingEngineIsNotAKill() throws IOException, InterruptedException {

        MutantResult engine =
                run(
                                LIMITS,
                                FakeRepository.mutant(
                                        MutantEngine.EXPLORE, "", 0, FakeRepository.limit("4")))
                        .getFirst();
        assertThat(engine.verdict()).isInstanceOf(MutantVerdict.Broken.class);
    }

    @Test
    void engineOrCompileFailureIsNotAKill() throws IOException, InterruptedException {
        MutantResult thrown =
                run(LIMITS, FakeRepository.mutant("throws", FakeRepository.limit("4"))).getFirst();
        assertThat(thrown.verdict())
                .isEqualTo(
                        new MutantVerdict.Broken(
                                MutantEngine.SIM.entryClassName()
                                        + " threw java.lang.IllegalStateException: out of order"));
        MutantResult misfit =
                run(LIMITS, FakeRepository.mutant("calm", FakeRepository.limit("four"))).getFirst();
        assertThat(misfit.verdict()).isInstanceOf(MutantVerdict.Broken.class);
        assertThat(List.of(thrown, misfit)).noneMatch(MutantResult::isSuccess);
    }

    @Test
    void violationInUnmutatedCodeIsFalseAlarm() throws IOException, InterruptedException {
        MutantResult alarm =
                run(LIMITS, FakeRepository.mutant("noisy", FakeRepository.limit("4"))).getLast();
        assertThat(alarm.verdict())
                .isEqualTo(new MutantVerdict.Killed("I5", "I5 seed 1: alarm", 1, 0));
        assertThat(alarm.isSuccess()).isFalse();
    }

    /** One of the known seeds lies within the range that the other mutants needed. */
    @Test
    void runsEachSeedOnceOnUnmutatedCode() throws IOException, InterruptedException {
        SourceEdit limit = FakeRepository.limit("4");
        List<Mutant> mutants =
                List.of(
                        FakeRepository.mutant(MutantEngine.SIM, "calm", 77, limit),
                        FakeRepository.mutant(MutantEngine.SIM, "calm", 77, limit),
                        FakeRepository.mutant(MutantEngine.SIM, "calm", 2, limit),
                        FakeRepository.mutant("calm", limit));
        MutantRunner.SearchLimits limits =
                new MutantRunner.SearchLimits(1, 100, 1_000_000_000L, true);
        try (MutantCompiler compiler = repository.compiler()) {
            List<MutantResult> rows =
                    new MutantRunner(compiler, limits, () -> 0, this::onResult)
                            .run(mutants, SEQUENTIAL);
            assertThat(rows).allMatch(MutantResult::isSuccess);
            assertThat(rows)
                    .extracting(row -> row.verdict().seeds())
                    .containsExactly(1L, 1L, 5L, 5L, 6L);
            assertThat(events).filteredOn(line -> line.startsWith("none")).hasSize(1);
        }
    }

    @Test
    void tableIsAlignedAndShowsTotals() {
        MutantResult none =
                new MutantResult(
                        "none", "sim calm", "", new MutantVerdict.Survived(100, 12_340_000_000L));
        MutantResult killed =
                new MutantResult(
                        "M1",
                        "one",
                        "I9, I10",
                        new MutantVerdict.Killed("I10", "I10 seed 3: so", 3, 200_000_000L));
        MutantResult other =
                new MutantResult(
                        "M2", "two", "I9", new MutantVerdict.Killed("I1", "I1 seed 30: so", 30, 0));
        MutantResult survived =
                new MutantResult("X3", "t".repeat(70), "I9", new MutantVerdict.Survived(100, 0));
        MutantResult broken =
                new MutantResult("M4", "four", "I9", new MutantVerdict.Broken("no such text"));
        assertThat(MutantTable.lines(List.of(none, killed, other, survived, broken)))
                .containsExactly(
                        "mutant  inserted bug"
                                + " ".repeat(50)
                                + "expected  found          seeds  seconds",
                        "none    sim calm" + " ".repeat(64) + "nothing          100     12.3",
                        "M1      one" + " ".repeat(59) + "I9, I10   I10                3      0.2",
                        "M2      two" + " ".repeat(59) + "I9        I1 unexpected     30      0.0",
                        "X3      " + "t".repeat(59) + "…  I9        SURVIVED         100      0.0",
                        "M4      four" + " ".repeat(58) + "I9        BROKEN",
                        "",
                        "X3 SURVIVED: " + "t".repeat(70),
                        "M4 is broken: no such text",
                        "2 of 4 killed, 1 survived, 1 broken; seeds to kill: median 30,"
                                + " maximum 30");
    }

    @Test
    void rejectsZeroSeeds() {
        assertThatThrownBy(() -> new MutantRunner.SearchLimits(1, 0, 1, false))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private List<MutantResult> run(MutantRunner.SearchLimits limits, Mutant mutant)
            throws IOException, InterruptedException {
        try (MutantCompiler compiler = repository.compiler()) {
            return new MutantRunner(compiler, limits, () -> 0, this::onResult)
                    .run(List.of(mutant), SEQUENTIAL);
        }
    }

    private void onResult(MutantResult row) {
        events.add(row.id() + " " + row.title() + " " + row.isSuccess());
    }
}
