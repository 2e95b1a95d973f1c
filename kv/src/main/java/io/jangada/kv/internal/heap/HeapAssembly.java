package io.jangada.kv.internal.heap;

import io.jangada.kv.EventOrder;
import io.jangada.kv.KeyValue;
import io.jangada.kv.internal.lease.SortedLeases;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.mvcc.StoreState;
import io.jangada.kv.internal.restore.AssemblyTarget;
import io.jangada.kv.internal.restore.EventOrders;
import io.jangada.kv.internal.restore.OpenedStorage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;

/** Restores a store on the heap: sorts the versions by revision, and replays them. */
public final class HeapAssembly implements AssemblyTarget {

    private final long revision;
    private final long compactRevision;
    private final HeapStorage storage = new HeapStorage();
    private final List<KeyValue> versions = new ArrayList<>();
    private final List<EventOrder> eventOrders = new ArrayList<>();

    public HeapAssembly(long revision, long compactRevision) {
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
            EventOrders.rearrange(order, versions.subList(start, end));
        }
    }

    @Override
    public OpenedStorage open(StoreState state, SortedLeases leases) {
        return new OpenedStorage(storage, state, leases);
    }
}
