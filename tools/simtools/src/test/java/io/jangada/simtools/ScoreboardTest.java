package io.jangada.simtools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.simtools.storage.ScoreboardRow;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks that the scoreboard page agrees with its JSON files, and that results are published
 * correctly.
 */
final class ScoreboardTest {
    private static final Path REPOSITORY = Path.of("../..").toAbsolutePath().normalize();
    private static final Path DOCS = REPOSITORY.resolve("docs");
    private static final int ROWS = 32;

    private static ScoreboardPage page() throws IOException {
        return new ScoreboardPage(Files.readString(DOCS.resolve("reference/scoreboard.md")));
    }

    /** Returns the stored results by file name, which is the row's name on the page. */
    private static Map<String, RowResult> scores() throws IOException {
        Map<String, RowResult> scores = new TreeMap<>();
        try (Stream<Path> files = Files.list(DOCS.resolve("scoreboard"))) {
            for (Path file : files.sorted().filter(ScoreboardTest::isRowFile).toList()) {
                String name = file.getFileName().toString().replace(".json", "");
                RowResult score = RowResult.read(file);
                assertThat(score.row()).hasToString(name.replace("P", ""));
                scores.put(name, score);
            }
        }
        return scores;
    }

    private static boolean isRowFile(Path file) {
        return Character.isDigit(file.getFileName().toString().charAt(0));
    }

    @Test
    void metricsOnPageMatchTheirFiles() throws IOException {
        for (TestQualityMetric metric : TestQualityMetric.values()) {
            Path file = MetricMeasurement.file(REPOSITORY, metric);
            String figures = ScoreboardPage.NOT_MEASURED;
            if (Files.exists(file)) {
                MetricMeasurement measurement = MetricMeasurement.read(file);
                assertThat(measurement.what()).isEqualTo(metric.label());
                String mode = metric == TestQualityMetric.MUTANTS ? "--mutants" : "--seeds";
                assertThat(measurement.command())
                        .startsWith("./jangada sim " + mode)
                        .endsWith(" --write");
                assertThat(measurement.commit()).matches("[0-9a-f]{40}");
                assertThat(measurement.date()).matches("20[0-9]{2}-[0-9]{2}-[0-9]{2}");
                figures = metric.summary(measurement.counts());
            }
            assertThat(page().figures(metric)).as(metric.fileName()).isEqualTo(figures);
        }
    }

    /** A figure on the page without a metric cannot have been measured. */
    @Test
    void everyFigureAndFileBelongsToAMetric() throws IOException {
        List<String> shown =
                Files.readString(DOCS.resolve("reference/scoreboard.md"))
                        .lines()
                        .filter(line ->
                                line.startsWith("- ")
                                        && !line.endsWith(": " + ScoreboardPage.NOT_MEASURED))
                        .toList();
        assertThat(shown)
                .allMatch(line ->
                        Stream.of(TestQualityMetric.values())
                                .anyMatch(metric -> line.startsWith("- " + metric.label() + ": ")));
        try (Stream<Path> files = Files.list(DOCS.resolve("scoreboard"))) {
            assertThat(files.filter(file -> !isRowFile(file)))
                    .allMatch(file ->
                            Stream.of(TestQualityMetric.values())
                                    .anyMatch(metric ->
                                            MetricMeasurement.file(REPOSITORY, metric)
                                                    .equals(file)));
        }
    }

    @Test
    void writesMeasurementToFileAndPage(@TempDir Path root) throws IOException {
        Files.createDirectories(root.resolve("docs/reference"));
        Path file = root.resolve(ScoreboardPage.FILE);
        Files.writeString(
                file, "- " + TestQualityMetric.MUTANTS.label() + ": not yet\n- other: not yet\n");
        Map<String, Long> counts = Map.of("noticed", 39L, "survived", 1L, "most seeds", 14L);
        MetricMeasurement measurement =
                new MetricMeasurement(
                        TestQualityMetric.MUTANTS.label(),
                        "c",
                        "d",
                        "e",
                        1.5,
                        new TreeMap<>(counts));
        measurement.write(root, TestQualityMetric.MUTANTS);
        ScoreboardPage written = new ScoreboardPage(Files.readString(file));
        assertThat(written.figures(TestQualityMetric.MUTANTS))
                .startsWith("39 of 40; ")
                .contains("maximum 14;");
        assertThat(Files.readString(file)).endsWith("\n- other: not yet\n");
        assertThat(MetricMeasurement.read(MetricMeasurement.file(root, TestQualityMetric.MUTANTS)))
                .isEqualTo(measurement);
        assertThatThrownBy(() -> new ScoreboardPage("nothing").figures(TestQualityMetric.MUTANTS))
                .hasMessageContaining("has no line for Mutants");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--mutants --write",
                "--seeds 1000 --write",
                "--seeds 1000 --from 9001 --write",
                "--seeds 2000 --family power --long --minutes 1.5 --write"
            })
    void recordedCommandKeepsTheOptions(String options) {
        SimCommand command = CommandLine.populateCommand(new SimCommand(), options.split(" ", -1));

        assertThat(command.recordedCommand()).isEqualTo("./jangada sim " + options);
    }

    @Test
    void rejectsWriteForPartialRuns() {
        assertThat(Main.run("sim", "--mutant", "M1", "--write")).isEqualTo(1);
        assertThat(Main.run("sim", "--write")).isEqualTo(1);
        assertThat(Main.run("sim", "--seeds", "999", "--write")).isEqualTo(1);
        assertThat(Main.run("sim", "--seed", "1", "--seeds", "1000", "--write")).isEqualTo(1);
    }

    @Test
    void rowsOnPageMatchTheirFiles() throws IOException {
        Map<String, RowResult> scores = scores();
        for (String row : rows()) {
            RowResult score = scores.get(row);
            String figures = score == null ? ScoreboardPage.NOT_MEASURED : summary(row, score);
            assertThat(page().figures(row)).as("row %s", row).isEqualTo(figures);
            assertThat(page().result(row))
                    .as("row %s", row)
                    .isEqualTo(
                            score == null
                                    ? ScoreboardPage.NOT_RUN
                                    : ScoreboardPage.result(score.passed()));
        }
        assertThat(rows()).containsAll(scores.keySet());
    }

    /** Returns the names of all rows on the page. */
    private static Set<String> rows() {
        Set<String> rows = new TreeSet<>();
        IntStream.rangeClosed(1, ROWS).mapToObj(Integer::toString).forEach(rows::add);
        Stream.of(RealProcessRow.values()).map(RealProcessRow::nameOnPage).forEach(rows::add);
        return rows;
    }

    private static String summary(String name, RowResult score) {
        if (RealProcessRow.of(name).isPresent()) {
            RealProcessRow row = RealProcessRow.of(name).get();
            assertThat(row.title()).isEqualTo(score.title());
            assertThat(row.passed(score.counts())).isEqualTo(score.passed());
            return row.summary(score.counts());
        }
        ScoreboardRow row = Objects.requireNonNull(RowResult.ROWS.get(score.row())).get();
        assertThat(row.number()).isEqualTo(score.row());
        assertThat(row.title()).isEqualTo(score.title());
        return row.summary(score.counts());
    }

    @Test
    void publishedRowsHaveNoViolationsAndNameTheirCommit() throws IOException {
        assertThat(scores()).isNotEmpty();
        for (RowResult score : scores().values()) {
            assertThat(score.wrong()).as("row %d", score.row()).isZero();
            assertThat(score.counts()).isNotEmpty();
            assertThat(score.commit()).matches("[0-9a-f]{40}");
            assertThat(score.date()).matches("20[0-9]{2}-[0-9]{2}-[0-9]{2}");
        }
    }

    @Test
    void everyImplementedRowNamesItsCommand() throws IOException {
        Map<String, String> commands = new TreeMap<>();
        RowResult.ROWS
                .keySet()
                .forEach(row -> commands.put(row.toString(), RowResult.command(row)));
        Stream.of(RealProcessRow.values())
                .forEach(row -> commands.put(row.nameOnPage(), row.command()));
        for (String row : rows()) {
            String command = commands.containsKey(row) ? "`" + commands.get(row) + "`" : "";
            assertThat(page().command(row)).as("row %s", row).isEqualTo(command);
        }
    }

    @Test
    void writesRowResultToFileAndPage(@TempDir Path root) throws IOException {
        Files.createDirectories(root.resolve("docs/reference"));
        Files.writeString(
                root.resolve("docs/reference/scoreboard.md"),
                "| 1 | not run | a | b | not yet | `c` |\n| 11 | not run | a | b | not yet | |\n");
        RowResult score =
                new RowResult(1, "t", "c", "d", "e", true, 0, 1.5, new TreeMap<>(Map.of("x", 7L)));
        score.write(root, "1", "7 $1");
        ScoreboardPage page =
                new ScoreboardPage(Files.readString(root.resolve("docs/reference/scoreboard.md")));
        assertThat(page.figures("1")).isEqualTo("7 $1");
        assertThat(page.result("1")).isEqualTo("pass");
        assertThat(page.command("1")).isEqualTo("`c`");
        assertThat(page.figures("11")).isEqualTo("not yet");
        assertThat(RowResult.read(RowResult.file(root, "1"))).isEqualTo(score);
        assertThatThrownBy(() -> page.figures("2")).hasMessageContaining("has no row 2");
    }

    @Test
    void publishesRealProcessRowOnlyWhenRootIsSet(@TempDir Path root) throws IOException {
        Files.createDirectories(root.resolve("docs/reference"));
        Path file = root.resolve(ScoreboardPage.FILE);
        Files.writeString(file, "| 27 | not run | a | b | not yet | `c` |\n");
        Map<String, Long> counts =
                Map.of("power cuts", 499L, "of ext4", 7L, "of xfs", 8L, "puts acknowledged", 9L);
        RealProcessRow.POWER_CUTS.publish(1_500_000_000L, counts);
        assertThat(Files.exists(RowResult.file(root, "27"))).isFalse();
        System.setProperty("scoreboard.root", root.toString());
        try {
            RealProcessRow.POWER_CUTS.publish(1_500_000_000L, counts);
        } finally {
            System.clearProperty("scoreboard.root");
        }
        RowResult score = RowResult.read(RowResult.file(root, "27"));
        assertThat(score.passed()).isFalse();
        assertThat(new ScoreboardPage(Files.readString(file)).result("27")).isEqualTo("**fail**");
        assertThat(score.seconds()).isEqualTo(1.5);
        assertThat(score.command()).isEqualTo("./check --row 27");
        assertThat(new ScoreboardPage(Files.readString(file)).figures("27"))
                .isEqualTo(RealProcessRow.POWER_CUTS.summary(counts))
                .startsWith("499 power cuts, ")
                .contains("(7 ext4 and 8 xfs disks in all); 9 puts ");
    }

    @Test
    void overloadRowFailsJustBelowEachOfItsLimits() {
        Map<String, Long> limits =
                Map.of(
                        "rounds",
                        5L,
                        "percent offered",
                        950L,
                        "percent of the peak",
                        80L,
                        "worst percent of the best",
                        50L,
                        "watches",
                        10_000L);
        assertThat(RealProcessRow.OVERLOAD.passed(limits)).isTrue();
        for (String name : limits.keySet()) {
            Map<String, Long> counts = new TreeMap<>(limits);
            counts.put(name, limits.get(name) - 1);
            assertThat(RealProcessRow.OVERLOAD.passed(counts)).as(name).isFalse();
        }
    }

    /** Otherwise one result would overwrite the other. */
    @Test
    void realProcessRowThatIsAlsoSimulatedHasOwnLine() {
        assertThat(RealProcessRow.FAILING_DISKS.nameOnPage()).isEqualTo("9P");
        assertThat(RealProcessRow.POWER_CUTS.nameOnPage()).isEqualTo("27");
    }

    @Test
    void rejectsRowsThatAreNotSimulatedAndZeroThreads() {
        assertThat(Main.run("scoreboard", "32")).isEqualTo(1);
        assertThat(Main.run("scoreboard", "27")).isEqualTo(1);
        assertThat(Main.run("scoreboard", "1", "--threads", "0")).isEqualTo(1);
    }
}
