package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** {@link GuideTest} runs the example with three members. */
class RaftTestClusterTest {
    @TempDir Path directory;
    private final List<Long> closed = new ArrayList<>();

    private record ClosingMachine(long id, List<Long> closed)
            implements StateMachine<Long>, AutoCloseable {
        @Override
        public Long apply(long index, Bytes command) {
            return index;
        }

        @Override
        public void close() {
            closed.add(id);
        }
    }

    @Test
    void partitionOutlastsARestartAndMistakesAreNamed() throws IOException {
        RaftTestCluster<ClosingMachine, Long> cluster =
                RaftTestCluster.start(
                        directory,
                        2,
                        id -> new ClosingMachine(id, closed),
                        (builder, _) -> builder.maxClusterVersion(4));
        try (cluster) {
            cluster.partition(1);
            assertThatThrownBy(() -> cluster.awaitLeader(Duration.ofMillis(50)))
                    .hasMessageContaining("waiting for a leader; 2 of 2 members run: [RaftStatus");
            cluster.stop(2);
            cluster.stop(2);
            assertThatThrownBy(() -> cluster.node(2)).hasMessageContaining("2 is stopped");
            assertThatThrownBy(() -> cluster.stop(3)).hasMessage("id must be from 1 to 2, was 3");
            assertThatThrownBy(() -> cluster.partition(1, 2)).hasMessageContaining("not all");

            cluster.restart(2);
            assertThatThrownBy(() -> cluster.awaitLeader(Duration.ofMillis(1500)))
                    .hasMessageContaining("timed out");
            cluster.heal();
            assertThat(cluster.awaitLeader().status().clusterVersion()).isEqualTo(4);
        }
        assertThat(closed).containsExactly(2L, 1L, 2L);
        assertThatThrownBy(() -> cluster.restart(1)).hasMessage("the test cluster is closed");
        assertThatThrownBy(() -> RaftTestCluster.start(directory, 1, Counter::new))
                .hasMessageContaining("give each test cluster a new directory");
        assertThatThrownBy(() -> RaftTestCluster.start(directory, 10, Counter::new))
                .hasMessage("size must be from 1 to 9, was 10");
    }

    @Test
    void refusesASharedMachineAndStopsWhatItStarted() {
        ClosingMachine shared = new ClosingMachine(1, closed);

        assertThatThrownBy(() -> RaftTestCluster.start(directory, 2, () -> shared))
                .hasMessageContaining("member 2 got a used one");

        assertThat(closed).containsExactly(1L);
    }
}
