package io.jangada.kv;

import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.internal.disk.KeyVersions;
import io.jangada.kv.internal.disk.VersionReader;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.record.CorruptionLatch;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.store.Store;

import java.util.ArrayList;
import java.util.List;

/**
 * Lists the versions that a store really keeps in its engine, independently of its own accounting.
 */
final class RetainedVersions {

    private static final Records RECORDS = new Records(new CorruptionLatch());

    private RetainedVersions() {}

    /** A record still has the numbers of an older version whose change and value are deleted. */
    private static List<KeyValue> ofRecord(StoredVersion first, Store store, VersionReader reader) {
        List<KeyValue> versions = new ArrayList<>(List.of(reader.load(first)));
        for (StoredVersion each = RECORDS.older(first); each != null; each = RECORDS.older(each)) {
            if (store.engine().get(Table.CHANGES, Records.Position.of(each).key()) != null) {
                versions.addFirst(reader.load(each));
            }
        }
        return versions;
    }

    /** Every version of every key, deletions too, oldest first. Commits the store. */
    static List<KeyValue> versions(Store store) {
        store.commit(new WriteBatch());
        List<KeyValue> versions = new ArrayList<>();
        try (RevisionPin pin = store.history().pin()) {
            VersionReader reader = store.history().view(pin).versions();
            for (KeyVersions history : reader.in(KeyRange.from(Key.EMPTY))) {
                StoredVersion head = history.newest();
                Key key = head.key();
                List<KeyValue> kept = new ArrayList<>();
                store.engine()
                        .scan(
                                Table.KEYS,
                                Records.historyKey(key, 0, 0),
                                Records.historyKey(key, Long.MAX_VALUE, Long.MAX_VALUE),
                                (_, record) ->
                                        kept.addAll(
                                                ofRecord(
                                                        RECORDS.version(key, record),
                                                        store,
                                                        reader)));
                kept.addAll(ofRecord(head, store, reader));
                // A compacted tombstone stays until the version after it is compacted too.
                long compacted = store.compactRevision();
                boolean waits =
                        kept.size() > 1
                                && kept.getFirst().version() == 0
                                && kept.getFirst().modRevision() < compacted
                                && kept.get(1).modRevision() >= compacted;
                versions.addAll(kept.subList(waits ? 1 : 0, kept.size()));
            }
        }
        return versions;
    }

    static long bytes(Store store) {
        return 256L * store.leases().size()
                + versions(store).stream()
                        .mapToLong(kv -> 256 + kv.key().size() + kv.value().size())
                        .sum();
    }
}
