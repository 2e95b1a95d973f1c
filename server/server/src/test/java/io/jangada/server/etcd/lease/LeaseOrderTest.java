package io.jangada.server.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Lease;

import org.junit.jupiter.api.Test;

import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

final class LeaseOrderTest {
    @Test
    void ordersByRemainingTimeAndThenByGrant() {
        Random random = new Random(1);
        List<Lease> leases =
                LongStream.range(1, 500)
                        .mapToObj(id ->
                                new Lease(id, random.nextLong(1000) << 32, 20, random.nextInt(20)))
                        .toList();
        Comparator<Lease> byExpiry =
                Comparator.comparingLong(Lease::remaining).thenComparingLong(Lease::number);
        assertThat(LeaseOrder.idsByExpiry(leases))
                .isEqualTo(leases.stream().sorted(byExpiry).mapToLong(Lease::id).toArray());
        assertThat(LeaseOrder.idsByExpiry(List.of())).isEmpty();
    }
}
