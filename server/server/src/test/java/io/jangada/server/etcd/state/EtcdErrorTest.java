package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Refusal;

import org.junit.jupiter.api.Test;

final class EtcdErrorTest {
    @Test
    void everyRefusalHasAnErrorOfItsOwn() {
        assertThat(Refusal.values())
                .extracting(refusal -> EtcdError.of(refusal).text())
                .doesNotHaveDuplicates();
    }
}
