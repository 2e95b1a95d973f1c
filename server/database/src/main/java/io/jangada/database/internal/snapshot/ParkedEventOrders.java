package io.jangada.database.internal.snapshot;

import io.jangada.kv.EventOrder;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Holds the event orders of a snapshot until its header has arrived, without which no store can be
 * started. There may be one for each revision, so they wait in the engine that is being built.
 */
final class ParkedEventOrders {
    private static final byte PREFIX = 'e';
    private static final int BATCH_RECORDS = 1024;
    private static final int BATCH_BYTES = 256 << 10;

    private final StorageEngine engine;
    private final WriteBatch batch = new WriteBatch();
    private long count;

    ParkedEventOrders(StorageEngine engine) {
        this.engine = engine;
    }

    void add(EventOrder order) {
        ByteBuffer value =
                ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES * order.runs().size());
        value.putLong(order.revision());
        order.runs().forEach(run -> value.putInt(run.firstRank()).putInt(run.length()));
        batch.put(Table.METADATA, key(count++), value.array());
        if (batch.size() >= BATCH_RECORDS || batch.bytes() >= BATCH_BYTES) {
            write();
        }
    }

    void drainTo(Consumer<EventOrder> target) {
        write();
        for (long from = 0; from < count; from += BATCH_RECORDS) {
            engine.scan(
                    Table.METADATA,
                    key(from),
                    key(from + BATCH_RECORDS),
                    (key, value) -> {
                        target.accept(decode(ByteBuffer.wrap(value)));
                        batch.delete(Table.METADATA, key);
                        return true;
                    });
            write();
        }
    }

    private static EventOrder decode(ByteBuffer value) {
        long revision = value.getLong();
        List<EventOrder.Run> runs = new ArrayList<>();
        while (value.hasRemaining()) {
            runs.add(new EventOrder.Run(value.getInt(), value.getInt()));
        }
        return new EventOrder(revision, runs);
    }

    private static byte[] key(long number) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(PREFIX).putLong(number).array();
    }

    private void write() {
        if (!batch.isEmpty()) {
            engine.write(batch);
            batch.clear();
        }
    }
}
