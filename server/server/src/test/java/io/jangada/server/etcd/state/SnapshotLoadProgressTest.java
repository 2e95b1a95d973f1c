package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SnapshotLoadProgressTest {
    @Test
    void describesTheLoadingOfASnapshot() {
        SnapshotLoadProgress load = new SnapshotLoadProgress();
        load.expect(2000L << 20);
        load.add(300L << 20);
        assertThat(load.describe()).isEqualTo("loaded 300 of 2000 MiB of a snapshot");
        load.end();
        assertThat(load.describe()).isNull();
        load.add(5L << 20);
        assertThat(load.describe()).isEqualTo("loaded 5 MiB of a snapshot");
    }
}
