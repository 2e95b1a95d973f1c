package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.disk.DamageScenario.Outcome;
import io.jangada.e2e.disk.DamageScenario.Topology;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Checks the manual's table of damaged files: no cell serves a wrong value or does worse than the
 * table says. {@link DamageScenario} runs in a JVM of its own, which has the bad sectors.
 */
@Tag("long")
final class DamageMatrixIT {
    private static final Path MANUAL = Path.of("../../docs/operate/recovery.md");

    /** Selects cells of the whole matrix by {@code KIND:DAMAGE}. */
    private static final String CELLS = System.getProperty("damage.cells", ".*");

    @TempDir private Path folder;

    private record Cell(DataFileKind kind, FileDamage damage) {
        String text() {
            return kind + ":" + damage;
        }
    }

    @Test
    void sampleMatchesTheManual() throws IOException {
        check(
                Topology.THREE_WITH_ONE_DOWN,
                List.of(
                        new Cell(DataFileKind.BOOTSTRAP, FileDamage.FLIPPED_BIT),
                        new Cell(DataFileKind.BOOTSTRAP_COPY, FileDamage.BAD_SECTOR),
                        new Cell(DataFileKind.VOTE, FileDamage.TRUNCATED),
                        new Cell(DataFileKind.TABLE, FileDamage.MISSING)));
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void everyCellMatchesTheManual(Topology topology) throws IOException {
        check(
                topology,
                Stream.of(DataFileKind.values())
                        .filter(kind -> topology != Topology.ONE || !kind.needsPeers())
                        .flatMap(kind ->
                                Stream.of(FileDamage.values())
                                        .map(damage -> new Cell(kind, damage)))
                        .filter(cell -> cell.text().matches(CELLS))
                        .toList());
    }

    private void check(Topology topology, List<Cell> cells) throws IOException {
        Tools.require("cc");
        Path library = folder.resolve("bad-sector.so");
        var compiled =
                TestProcess.run(
                        folder,
                        List.of(
                                "cc",
                                "-shared",
                                "-fPIC",
                                "-o",
                                library.toString(),
                                Path.of("src/it/c/bad-sector.c").toAbsolutePath().toString()));
        assertThat(compiled.status()).as(compiled.out()).isZero();
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "LD_PRELOAD=" + library,
                                "BAD_SECTOR=" + folder.resolve("offset"),
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx1g",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "-Djava.io.tmpdir=" + folder,
                                "-cp",
                                System.getProperty("java.class.path"),
                                DamageScenario.class.getName(),
                                folder.resolve("members").toString(),
                                topology.name()));
        cells.forEach(cell -> command.add(cell.text()));
        try (TestProcess scenario = TestProcess.start(folder.resolve("log"), command)) {
            assertThat(scenario.awaitExit(Duration.ofMinutes(4 + cells.size() / 2)))
                    .as(scenario::logTail)
                    .isZero();
            List<String> results =
                    scenario.log().lines().filter(line -> line.startsWith("cell ")).toList();
            List<String> allowed = new ArrayList<>();
            for (Cell cell : cells) {
                EnumSet.range(Outcome.SERVES, documented(cell, topology))
                        .forEach(outcome -> allowed.add("cell " + cell.text() + " " + outcome));
            }
            assertThat(results).as(scenario::logTail).hasSameSizeAs(cells).isSubsetOf(allowed);
        }
    }

    /** A cell of the table has one outcome, or that of the only member and that of one of three. */
    private static Outcome documented(Cell cell, Topology topology) throws IOException {
        String row =
                Files.readAllLines(MANUAL).stream()
                        .dropWhile(line -> !line.equals("## Damaged files"))
                        .filter(line -> line.startsWith("| " + cell.kind.title + " |"))
                        .findFirst()
                        .orElseThrow();
        int column = 2 + List.of(FileDamage.values()).indexOf(cell.damage);
        List<String> outcomes = List.of(row.split("\\|", -1)[column].split("/", -1));
        String outcome = topology == Topology.ONE ? outcomes.getFirst() : outcomes.getLast();
        return Outcome.valueOf(outcome.strip().toUpperCase(Locale.ROOT));
    }
}
