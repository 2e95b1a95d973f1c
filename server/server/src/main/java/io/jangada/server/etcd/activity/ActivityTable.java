package io.jangada.server.etcd.activity;

import io.jangada.api.jangadapb.TopEntry;
import io.jangada.api.jangadapb.TopRequest.Order;
import io.jangada.api.jangadapb.TopTable;

import java.util.function.Function;

/**
 * Ranks items by their count and by their bytes. Each order has its own sketch, because one large
 * request would not keep a counter among many small ones. Not thread-safe.
 */
final class ActivityTable<T> {
    static final int COUNTERS = 128;

    private final SpaceSaving<T> byCount = new SpaceSaving<>(COUNTERS);
    private final SpaceSaving<T> byBytes = new SpaceSaving<>(COUNTERS);
    private long totalCount;
    private long totalBytes;

    void add(T item, long count, long bytes) {
        byCount.add(item, count, bytes);
        byBytes.add(item, bytes, count);
        totalCount += count;
        totalBytes += bytes;
    }

    TopTable toProto(Order order, int limit, Function<T, TopEntry.Builder> describe) {
        boolean isByBytes = order == Order.BYTES;
        SpaceSaving.Ranking<T> ranking = (isByBytes ? byBytes : byCount).rank(limit);
        TopTable.Builder table =
                TopTable.newBuilder()
                        .setCount(totalCount)
                        .setBytes(totalBytes)
                        .setUnlistedMax(ranking.unlistedMax());
        for (SpaceSaving.Estimate<T> each : ranking.heaviest()) {
            table.addEntries(
                    describe.apply(each.item())
                            .setCount(isByBytes ? each.extra() : each.weight())
                            .setBytes(isByBytes ? each.weight() : each.extra())
                            .setError(each.error()));
        }
        return table.build();
    }
}
