package io.jangada.simtools;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.simtools.explore.ModelSizes;
import io.jangada.simtools.explore.model.ModelBounds;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;

/** Tests the output and exit status of the {@code explore} command. */
final class ExploreCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    /** Advances with each reading, so that time limits do not depend on the machine. */
    private long nowNanos;

    private int run(String... arguments) {
        ExploreCommand command = new ExploreCommand();
        command.nanoTime = () -> nowNanos += 100_000_000;
        CommandLine line = new CommandLine(command);
        line.setOut(new PrintWriter(out));
        line.setErr(new PrintWriter(err));
        return line.execute(arguments);
    }

    @Test
    void exploresModelAndReportsCounts() {
        assertThat(run("--servers", "3", "--terms", "1", "--entries", "1")).isZero();
        assertThat(out.toString())
                .contains("distinct states")
                .contains("states/s")
                .contains("PROPOSE=")
                .contains("largest model size fully explored: servers=3 terms=1 entries=1");
    }

    @Test
    void failsIfBoundsDoNotReachFeature() {
        assertThat(run("--feature", "snapshot", "--terms", "1")).isZero();
        assertThat(run("--feature", "snapshot", "--terms", "1", "--requests", "0")).isEqualTo(1);
        assertThat(out.toString()).contains("no move reached snapshot-offered");
    }

    @Test
    void rejectsInvalidBoundsWithOneLineError() {
        assertRejected("servers must be from 1 to 5, not 0", "--servers", "0");
        assertRejected("terms must be from 1 to 15, not 0", "--terms", "0");
        assertRejected("crashes must be from 0 to 15, not -1", "--crashes", "-1");
        assertRejected("feature must be one of [replication, ", "--feature", "reads");
        assertRejected("needs 3 servers", "--feature", "read", "--servers", "2");
        assertRejected("--minutes must be positive, was 0", "--minutes", "0");
    }

    private void assertRejected(String message, String... arguments) {
        err.getBuffer().setLength(0);
        assertThat(run(arguments)).isEqualTo(1);
        assertThat(err.toString()).contains(message).hasLineCount(1);
    }

    @Test
    void reportsLargestExploredSizeWhenTimeRunsOut() {
        assertThat(run("--minutes", "0.05")).isZero();
        assertThat(out.toString())
                .contains("time limit reached")
                .contains("largest model size fully explored");
    }

    @Test
    void failsIfNoSizeIsFullyExplored() {
        assertThat(run("--terms", "3", "--entries", "3", "--crashes", "2", "--minutes", "0.01"))
                .isEqualTo(1);
        assertThat(out.toString()).contains("no model size was fully explored");
    }

    @Test
    void reportsStateCountThatDiffersFromRecordedOne() {
        ModelBounds bounds = ModelBounds.parse("servers=1 terms=2 entries=2 crashes=2");
        ModelSizes wrong = ModelSizes.of(bounds + ": 7");
        assertThat(wrong.mismatch(bounds, 8)).contains("8").contains("7").contains("--record");
        assertThat(wrong.mismatch(bounds, 7)).isNull();
        assertThat(wrong.mismatch(ModelBounds.parse("servers=3 terms=1"), 7)).isNull();
    }

    @Test
    void recordsStateCountInMatchingLine() {
        ModelBounds bounds = ModelBounds.parse("servers=3 terms=1");
        String file = "# ladder\n" + bounds + ": -\nother: 3\n";
        assertThat(ModelSizes.withCount(file, bounds, 9))
                .isEqualTo("# ladder\n" + bounds + ": 9\nother: 3\n");
        assertThat(ModelSizes.withCount("# ladder\n", bounds, 9))
                .isEqualTo("# ladder\n" + bounds + ": 9\n");
    }
}
