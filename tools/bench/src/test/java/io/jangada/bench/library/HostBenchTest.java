package io.jangada.bench.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.report.Figure;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

@Tag("long")
final class HostBenchTest {
    @TempDir private Path directory;

    /** The run itself fails if the killed host's groups lose a write, or take no more. */
    @Test
    void measuresHostsThroughAKillAndARestart() throws Exception {
        assertThat(new HostBench(6, 1, 0.1).run(directory))
                .extracting(figure -> figure.metric().name())
                .containsExactly(
                        "threads", "heap", "disk", "CPU", "until every group has taken a write");
    }

    @Test
    @Tag("slow")
    void countsTheFsyncsOfARestart() throws Exception {
        List<Figure> figures = new HostRestartBench(6).run(directory);

        assertThat(figures).hasSize(3);
        assertThat(figures.get(1).ourMedian()).isPositive();
    }

    @Test
    void everyHostAppliesTheCommandsOfAllGroups() throws Exception {
        try (LibraryCluster cluster = new HostedLibraryCluster(4, directory)) {
            LibraryLoad load = new LibraryLoad(cluster);
            long acknowledged = load.run(8, 0.5).operations();
            assertThat(load.verify()).isEqualTo(acknowledged);
        }
    }
}
