package io.jangada.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.ClosedLoopLoad.OperationKind;
import io.jangada.bench.scenario.ClusterBench.BenchWorkload;

import org.junit.jupiter.api.Test;

import java.util.List;

final class ClusterBenchTest {
    @Test
    void selectsRowsByWholeWordsOfTheirLabel() {
        assertThat(ClusterBench.rows(List.of("put", "100")))
                .containsExactly(
                        new BenchWorkload(OperationKind.PUT, 100, false),
                        new BenchWorkload(OperationKind.PUT, 100, true));
        assertThat(ClusterBench.rows(List.of()))
                .hasSizeGreaterThan(ClusterBench.rows(List.of("leader")).size());
    }

    @Test
    void capsWarmUpOnlyForEtcd() {
        assertThat(new ClusterBench(1, 400).warmUpSecondsFor(ServerProduct.JANGADA)).isEqualTo(400);
        assertThat(new ClusterBench(1, 400).warmUpSecondsFor(ServerProduct.ETCD)).isEqualTo(30);
        assertThat(new ClusterBench(1, 3).warmUpSecondsFor(ServerProduct.ETCD)).isEqualTo(3);
    }

    @Test
    void rejectsUnknownRowAndListsAvailableRows() {
        assertThatThrownBy(() -> ClusterBench.rows(List.of("watch", "7")))
                .hasMessageContainingAll("watch,7", "put, 100 clients on the leader");
    }
}
