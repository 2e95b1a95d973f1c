package io.jangada.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.bench.ClusterBench.Row;
import io.jangada.bench.Load.Kind;

import org.junit.jupiter.api.Test;

import java.util.List;

final class ClusterBenchTest {
    @Test
    void rowsAreFoundByWholeWordsOfTheirNames() {
        assertThat(ClusterBench.rows(List.of("put", "100")))
                .containsExactly(new Row(Kind.PUT, 100, false), new Row(Kind.PUT, 100, true));
        assertThat(ClusterBench.rows(List.of()))
                .hasSizeGreaterThan(ClusterBench.rows(List.of("leader")).size());
    }

    @Test
    void onlyWhatCompilesIsWarmedUpForMinutes() {
        assertThat(new ClusterBench(1, 400).warmUpOf(Cluster.Product.JANGADA)).isEqualTo(400);
        assertThat(new ClusterBench(1, 400).warmUpOf(Cluster.Product.ETCD)).isEqualTo(30);
        assertThat(new ClusterBench(1, 3).warmUpOf(Cluster.Product.ETCD)).isEqualTo(3);
    }

    @Test
    void runsOfNoTimeAreRefused() {
        assertThatThrownBy(() -> new ClusterBench(0, 1)).hasMessageContaining("--seconds");
    }

    @Test
    void aRowThatThereIsNotIsRefusedWithThoseThatThereAre() {
        assertThatThrownBy(() -> ClusterBench.rows(List.of("watch", "7")))
                .hasMessageContainingAll("watch,7", "put, 100 clients on the leader");
    }
}
