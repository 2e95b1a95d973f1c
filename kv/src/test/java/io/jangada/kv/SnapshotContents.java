package io.jangada.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Everything that a snapshot yields, as a value. */
record SnapshotContents(
        long revision,
        long compactRevision,
        boolean full,
        long leaseKeeper,
        long leaseGrants,
        List<Lease> leases,
        List<KeyValue> versions,
        List<List<KeyValue>> revisions,
        List<EventOrder> orders) {

    static SnapshotContents of(Store store) {
        try (Image image = store.snapshot()) {
            return of(image);
        }
    }

    static SnapshotContents of(Image snapshot) {
        Image image = snapshot.reopen();
        List<List<KeyValue>> revisions = new ArrayList<>();
        for (var next = image.nextRevision(); !next.isEmpty(); next = image.nextRevision()) {
            revisions.add(List.copyOf(next));
        }
        List<EventOrder> orders = new ArrayList<>();
        Image again = snapshot.reopen();
        for (var order = again.nextEventOrder(); order != null; order = again.nextEventOrder()) {
            orders.add(order);
        }
        return new SnapshotContents(
                image.revision(),
                image.compactRevision(),
                image.isFull(),
                image.leaseKeeper(),
                image.leaseGrants(),
                image.leases(),
                StoreSnapshotTest.remainingVersions(image),
                revisions,
                orders);
    }

    Store restore(Function<SnapshotContents, Assembly> start) {
        Assembly assembly = start.apply(this);
        assembly.leaseKeeper(leaseKeeper);
        assembly.leaseGrants(leaseGrants);
        orders.forEach(assembly::add);
        leases.forEach(assembly::add);
        versions.forEach(assembly::add);
        return assembly.end();
    }

    Store restoreOnHeap() {
        return restore(_ -> new Assembly(revision, compactRevision, full));
    }
}
