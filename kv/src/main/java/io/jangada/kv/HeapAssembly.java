package io.jangada.kv;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;

/** Restores a store on the heap: sorts the versions by revision, and replays them. */
final class HeapAssembly implements Assembly.Target {

    private final long revision;
    private final long compactRevision;
    private final HeapStorage storage = new HeapStorage();
    private final List<KeyValue> versions = new ArrayList<>();
    private final List<EventOrder> eventOrders = new ArrayList<>();

    HeapAssembly(long revision, long compactRevision) {
        this.revision = revision;
        this.compactRevision = compactRevision;
    }

    @Override
    public void add(KeyValue version) {
        versions.add(version);
    }

    @Override
    public void add(EventOrder order) {
        eventOrders.add(order);
    }

    @Override
    public SizeAccounting.Totals index(LongConsumer revisions) {
        versions.sort(Comparator.comparingLong(KeyValue::modRevision));
        versions.forEach(version -> revisions.accept(version.modRevision()));
        restoreEventOrders();
        return storage.restore(versions, revision, compactRevision);
    }

    /** The sort by revision was stable, so the versions of each revision are in key order. */
    private void restoreEventOrders() {
        int end = 0;
        for (EventOrder order : eventOrders) {
            int start = end;
            while (start < versions.size()
                    && versions.get(start).modRevision() < order.revision()) {
                start++;
            }
            end = start;
            while (end < versions.size() && versions.get(end).modRevision() == order.revision()) {
                end++;
            }
            order.rearrange(versions.subList(start, end));
        }
    }

    @Override
    public Store open(StoreState state, SortedLeases leases) {
        return new Store(storage, state, leases);
    }
}
