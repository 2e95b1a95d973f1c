package io.jangada.simtools.load.consistency;

import io.jangada.database.DurableDatabase;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreSnapshot;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A copy of everything in which two stores can differ for a client. It is read through a range and
 * the watch events, so it shares neither the walk nor the encoding with the product's hash.
 *
 * @param oldestKeys the keys at the oldest readable revision
 * @param events the changes from that revision on, by revision and key
 */
record StoreContents(
        long revision,
        long compactRevision,
        List<KeyValue> oldestKeys,
        List<KeyValue> events,
        List<Lease> leases,
        long leaseKeeper,
        long leaseGrants,
        AuthStore.State auth) {

    static StoreContents of(DurableDatabase database) {
        Store store = database.store();
        Range oldest = Range.of(KeyRange.ALL).at(Math.max(1, store.compactRevision()));
        try (StoreSnapshot snapshot = store.snapshot()) {
            return new StoreContents(
                    store.revision(),
                    store.compactRevision(),
                    List.copyOf(((Result.RangeResult) store.range(oldest)).kvs()),
                    events(snapshot),
                    List.copyOf(store.leases()),
                    snapshot.header().leaseKeeper(),
                    store.leaseGrants(),
                    database.auth().state());
        }
    }

    private static List<KeyValue> events(StoreSnapshot snapshot) {
        List<KeyValue> events = new ArrayList<>();
        for (KeyValue next; (next = snapshot.nextByRevision()) != null; ) {
            if (next.modRevision() >= snapshot.compactRevision()) {
                events.add(next);
            }
        }
        events.sort(Comparator.comparingLong(KeyValue::modRevision).thenComparing(KeyValue::key));
        return events;
    }
}
