package io.jangada.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.counts.Ceilings;
import io.jangada.bench.counts.CountsBench;
import io.jangada.bench.report.Figure;
import io.jangada.bench.rows.TargetTable;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Keeps a change from quietly making a put, a get or a Kubernetes update more costly. */
@Tag("long")
final class CountsIT {
    /**
     * The least share of its ceiling that a count must reach, so that the ceiling still holds it.
     */
    private static final double SHARE_MIN = 0.7;

    @Test
    void operationsStayWithinTheirCeilings(@TempDir Path directory) throws Exception {
        List.of("taskset", "chrt", "strace").forEach(Tools::require);
        List<Figure> counts = Ceilings.compare(CountsBench.run(directory));
        String table = TargetTable.markdown(counts);
        System.out.print(table);
        assertThat(counts)
                .withFailMessage(
                        "An operation costs more than %s allows. Lower its cost, or run %s and"
                                + " say in the commit why it has to cost more.%n%s",
                        Ceilings.FILE, Ceilings.RECORD_COMMAND, table)
                .noneMatch(Figure::missesTarget);
        assertThat(counts)
                .withFailMessage(
                        "An operation costs far less than %s allows. Run %s to keep the gain. If"
                                + " there is none, ThreadUsage may not know a thread's name.%n%s",
                        Ceilings.FILE, Ceilings.RECORD_COMMAND, table)
                .allMatch(count ->
                        count.ourMedian()
                                >= SHARE_MIN * Objects.requireNonNull(count.target()).limit());
    }
}
