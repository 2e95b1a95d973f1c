package io.jangada.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.jangada.bench.PerformancePage.SavedRow;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Metric;
import io.jangada.bench.rows.Row;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

final class AllCommandTest {
    private static final List<PageTable> TABLES =
            List.of(
                    PageTable.of("first", "targets", Row.IDLE, Row.CLI),
                    PageTable.of("second", "faults", Row.FAULTS));
    private static final String PAGE =
            """
            Before.
            <!-- begin summary -->
            <!-- end summary -->
            <!-- begin first -->
            old first
            <!-- end first -->
            Between.
            <!-- begin second -->
            old second
            <!-- end second -->
            After.
            """;

    @TempDir Path root;
    private final List<Row> measured = new ArrayList<>();
    private final Set<Row> interrupting = EnumSet.noneOf(Row.class);
    private final Set<Row> failing = EnumSet.noneOf(Row.class);

    @BeforeEach
    void createPage() throws IOException {
        Files.createDirectories(root.resolve("docs/reference"));
        Files.writeString(root.resolve(PerformancePage.FILE), PAGE);
    }

    private List<String> run(String commit, String... flags)
            throws IOException, InterruptedException {
        measured.clear();
        var page = new PerformancePage(root);
        AllCommand.TableRun run =
                (table, rows) -> {
                    for (Row row : rows) {
                        if (interrupting.remove(row)) {
                            throw new InterruptedException();
                        }
                        if (failing.remove(row)) {
                            return List.of(row.label + " failed");
                        }
                        measured.add(row);
                        page.save(table, row, result(commit, row));
                    }
                    return List.of();
                };
        return CommandLine.populateCommand(new AllCommand(), flags).measure(TABLES, page, run);
    }

    private static SavedRow result(String commit, Row row) {
        if (row == Row.FAULTS) {
            return new SavedRow(commit, "m", List.of(), "| its own table |\n");
        }
        List<Double> ours = List.of(row == Row.IDLE ? 4.0 : 2.0, 6.0);
        var figure =
                new Figure(
                        row.label, Metric.cost("CPU", "s"), "etcd", ours, List.of(2.0, 2.0), null);
        return new SavedRow(commit, "m", List.of(figure), "");
    }

    private String page() throws IOException {
        return Files.readString(root.resolve(PerformancePage.FILE));
    }

    @Test
    void writesEachFigureOnceBetweenItsMarkers() throws Exception {
        assertThat(run("a1")).isEmpty();

        assertThat(page())
                .isEqualTo(
                        """
                        Before.
                        <!-- begin summary -->

                        | Workload | Figure | Jangada | etcd | Ratio | Range | Ahead |
                        |---|---|--:|--:|--:|---|---|
                        | cli | CPU, s | 4.00 | 2.00 | level | 1.00 to 3.00 | neither |

                        Command: `./jangada bench targets`.
                        Commit a1 on m.

                        <!-- end summary -->
                        <!-- begin first -->

                        | Workload | Figure | Jangada | Peer | Ratio | Range |
                        |---|---|--:|--:|--:|---|
                        | idle | CPU, s | 5.00 | 2.00 | 2.50 | 2.00 to 3.00 |

                        Command: `./jangada bench targets`.
                        Commit a1 on m.

                        <!-- end first -->
                        Between.
                        <!-- begin second -->

                        | its own table |

                        Command: `./jangada bench faults`.
                        Commit a1 on m.

                        <!-- end second -->
                        After.
                        """);
    }

    @Test
    void resumesAtTheInterruptedRow() throws Exception {
        interrupting.add(Row.CLI);
        assertThatThrownBy(() -> run("a1")).isInstanceOf(InterruptedException.class);

        run("a1");
        assertThat(measured).containsExactly(Row.CLI, Row.FAULTS);

        String complete = page();
        run("b2");
        assertThat(measured).isEmpty();
        assertThat(page()).isEqualTo(complete);
    }

    @Test
    void failedRowKeepsItsOldTableAndDoesNotStopTheNext() throws Exception {
        failing.add(Row.CLI);

        assertThat(run("a1")).containsExactly("cli failed");
        assertThat(page()).contains("old first").doesNotContain("old second");
    }

    @Test
    void repeatsNamedRowsAndGivesEachItsCommit() throws Exception {
        run("a1");
        run("b2", "--row", "cli,second");

        assertThat(measured).containsExactly(Row.CLI, Row.FAULTS);
        assertThat(page()).contains("Commit a1 on m: idle.\nCommit b2 on m: cli.\n");
    }

    @Test
    void interruptedRepetitionResumesWithoutItsFlag() throws Exception {
        run("a1");
        interrupting.add(Row.CLI);
        assertThatThrownBy(() -> run("b2", "--again")).isInstanceOf(InterruptedException.class);

        run("b2");
        assertThat(measured).containsExactly(Row.CLI, Row.FAULTS);
        assertThat(page()).doesNotContain("a1");
    }

    @Test
    void rejectsUnknownRowBeforeItDeletesAResult() throws Exception {
        run("a1");
        assertThatThrownBy(() -> run("b2", "--row", "cli,other"))
                .hasMessageContainingAll("\"other\"", "first, idle, cli");

        run("b2");
        assertThat(measured).isEmpty();
    }

    @Test
    void reportsMissingMarkersAndKeepsTheResults() throws Exception {
        Files.writeString(root.resolve(PerformancePage.FILE), PAGE.replace("end first", ""));

        assertThat(run("a1")).singleElement().asString().contains("<!-- end first -->");
        assertThat(new PerformancePage(root).missing(TABLES.getFirst())).isEmpty();
    }

    @Test
    void manualShowsTheSavedResults() throws IOException {
        Path checkout = Path.of("../..");
        Set<String> written = new TreeSet<>(Set.of(PerformancePage.CHART));
        PageTable.ALL.forEach(table -> written.add(table.page()));
        for (String file : written) {
            Files.copy(checkout.resolve(file), root.resolve(file), REPLACE_EXISTING);
        }
        Files.createDirectories(root.resolve("docs/benchmarks"));
        try (var results = Files.newDirectoryStream(checkout.resolve("docs/benchmarks"))) {
            for (Path file : results) {
                Files.copy(file, root.resolve(checkout.relativize(file)));
            }
        }

        for (PageTable table : PageTable.ALL) {
            var _ = Main.settingsOf(table.arguments());
            assertThat(root.resolve(table.page()))
                    .content(UTF_8)
                    .containsSubsequence(
                            "<!-- begin " + table.name() + " -->",
                            "<!-- end " + table.name() + " -->");
            new PerformancePage(root).write(table);
        }

        for (String file : written) {
            assertThat(Files.readString(checkout.resolve(file)))
                    .as("%s, which ./jangada bench all writes", file)
                    .isEqualTo(Files.readString(root.resolve(file)));
        }
        assertThat(page().split("<!-- end summary", -1)[0].lines())
                .filteredOn(line -> line.matches(".*\\| (Jangada|neither|etcd) \\|"))
                .hasSameSizeAs(Headline.ALL);
    }

    @Test
    void recordsNothingWithoutTheAotCache() {
        assertThatThrownBy(new AllCommand()::call).hasMessageContaining("no AOT cache");
    }
}
