package io.jangada.database.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.EventOrder;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class ParkedEventOrdersTest {
    @Test
    void ordersWaitInTheEngineAndLeaveNothingBehind() {
        try (var directory = new MemoryEngineDirectory()) {
            assertThat(directory.open()).isNull();
            StorageEngine engine = directory.create();
            ParkedEventOrders parked = new ParkedEventOrders(engine);
            List<EventOrder> orders = new ArrayList<>();
            for (int revision = 2; revision < 2_500; revision++) {
                orders.add(
                        EventOrder.ofRanks(
                                revision, revision % 2 == 0 ? List.of(1, 0) : List.of(1, 2, 0)));
                parked.add(orders.getLast());
            }
            assertThat(records(engine)).isGreaterThan(2_000);
            List<EventOrder> drained = new ArrayList<>();
            parked.drainTo(drained::add);
            assertThat(drained).isEqualTo(orders);
            assertThat(records(engine)).isZero();
        }
    }

    private static int records(StorageEngine engine) {
        List<byte[]> keys = new ArrayList<>();
        engine.scan(Table.METADATA, new byte[0], null, (key, _) -> keys.add(key));
        return keys.size();
    }
}
