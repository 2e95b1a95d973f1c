package io.jangada.server.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.memory.HeapPool;

import org.junit.jupiter.api.Test;

final class LeaseLimitTest {
    @Test
    void warnsOfLeasesBeyondTheLimitOfTheDefaultHeap() {
        HeapPool pool = new HeapPool(200 << 20);
        assertThat(LeaseLimit.describeExcess(pool, 526_628)).isNull();
        assertThat(LeaseLimit.describeExcess(pool, 526_629))
                .contains("has 526629 leases", "memory for 526628", "--memory-budget-bytes");
    }
}
