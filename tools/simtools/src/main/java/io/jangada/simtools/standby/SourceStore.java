package io.jangada.simtools.standby;

import io.jangada.database.internal.snapshot.StoreSnapshotWriter;
import io.jangada.kv.Command;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreSnapshot;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.raft.Bytes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The data and the log position of one source, with all that it has ever held. */
final class SourceStore {
    /** The IDs of its alarms. While it has one, it takes no writes. */
    final SortedSet<Long> fences = new TreeSet<>();

    /**
     * What a watch does not carry. The auth state has revision 0, because a standby counts its own.
     */
    record Metadata(long revision, Map<Long, Long> leaseTtls, AuthStore.State auth) {
        static Metadata of(Store store, AuthStore.State auth) {
            Map<Long, Long> ttls = new TreeMap<>();
            store.leases().forEach(lease -> ttls.put(lease.id(), lease.ttl()));
            return new Metadata(
                    store.revision(),
                    ttls,
                    new AuthStore.State(auth.enabled(), 0, auth.users(), auth.permissions()));
        }
    }

    final Store store = Store.inMemory();
    final AuthStore auth = new AuthStore(AuthStore.State.INITIAL);
    final long clusterId;
    final List<Command> commands = new ArrayList<>();

    /** One element after each change. */
    final List<Metadata> metadata = new ArrayList<>();

    private final Map<Long, List<KeyValue>> eventsByRevision = new TreeMap<>();
    private final Map<Long, List<KeyValue>> keysByRevision = new TreeMap<>();
    long term;
    long index;

    SourceStore(long clusterId, long term, long index) {
        this.clusterId = clusterId;
        this.term = term;
        this.index = index;
        onChanged();
    }

    void apply(Command command) {
        long before = store.revision();
        store.apply(command, Long.MAX_VALUE);
        commands.add(command);
        if (store.revision() > before) {
            eventsByRevision.put(store.revision(), eventsOf(store, store.revision()));
            keysByRevision.put(store.revision(), keysOf(store));
        }
        onChanged();
    }

    void apply(AuthCommand command) {
        auth.apply(command);
        onChanged();
    }

    private void onChanged() {
        index++;
        metadata.add(Metadata.of(store, auth.state()));
    }

    List<KeyValue> eventsAt(long revision) {
        return eventsByRevision.getOrDefault(revision, List.of());
    }

    List<KeyValue> keysAt(long revision) {
        return keysByRevision.getOrDefault(revision, List.of());
    }

    static List<KeyValue> keysOf(Store store) {
        return List.copyOf(((Result.RangeResult) store.range(Range.of(KeyRange.ALL))).kvs());
    }

    static List<KeyValue> eventsOf(Store store, long revision) {
        var history = store.history();
        var cursor = history.changes(revision);
        List<KeyValue> events = new ArrayList<>();
        for (var event = cursor.peekVersion();
                event != null && event.modRevision() == revision;
                event = cursor.peekVersion()) {
            events.add(history.load(event));
            cursor.advance();
        }
        return events;
    }

    /** Whether etcd's compaction removes this event, although its revision stays readable. */
    boolean isCompactedDelete(KeyValue event) {
        return event.isTombstone() && event.modRevision() == store.compactRevision();
    }

    /** Encodes the store, with half of each lease's time used up. */
    Bytes snapshot(boolean dropsDeletes) {
        StoreSnapshotWriter writer = new StoreSnapshotWriter();
        try (StoreSnapshot snapshot = store.snapshot()) {
            for (var order = snapshot.nextEventOrder();
                    order != null;
                    order = snapshot.nextEventOrder()) {
                if (!dropsDeletes || order.revision() != snapshot.compactRevision()) {
                    writer.eventOrder(order);
                }
            }
            writer.auth(auth.state());
            writer.header(
                    new StoreSnapshotHeader(
                            snapshot.revision(),
                            snapshot.compactRevision(),
                            false,
                            0,
                            snapshot.header().leaseGrants(),
                            snapshot.leases().size(),
                            snapshot.header().histories()));
            for (Lease lease : snapshot.leases()) {
                writer.lease(new Lease(lease.id(), lease.number(), lease.ttl(), lease.ttl() / 2));
            }
            for (KeyValue version = snapshot.next(); version != null; version = snapshot.next()) {
                if (!dropsDeletes || !isCompactedDelete(version)) {
                    writer.version(version);
                }
            }
        }
        writer.end();
        return writer.drain();
    }
}
