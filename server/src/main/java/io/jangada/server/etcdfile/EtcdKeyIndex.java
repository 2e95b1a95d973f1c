package io.jangada.server.etcdfile;

import static io.jangada.server.etcdfile.EtcdRecords.check;

import io.jangada.kv.EventOrder;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Value;
import io.jangada.server.bbolt.BboltReader.Entry;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Sorts etcd's {@code key} bucket, which is in revision order, into the key order of a store
 * snapshot. It holds each key and the file offset of each uncompacted version, but no value.
 *
 * <p>It applies the rules of {@link io.jangada.kv.Assembly} as the records arrive, so that an error
 * has an offset and comes before anything is written. A violation causes an {@link
 * IllegalArgumentException}.
 */
final class EtcdKeyIndex {
    /** The same limit as that of {@code --bump-revision}. */
    static final long REVISION_MAX = Long.MAX_VALUE / 2;

    private static final long FIRST_WRITE_REVISION = 2;

    /**
     * Where the record of a version is.
     *
     * @param checksum the CRC32C of the record, to notice a change before it is read again
     */
    record Location(long revision, boolean tombstone, long offset, int bytes, int checksum) {}

    /** The uncompacted versions of one key. */
    static final class History {
        final List<Location> locations = new ArrayList<>(1);

        /** The last version, without its value. */
        KeyValue newest;

        /** The size of the last value, and that of all values. */
        int newestValueBytes;

        long valueBytes;

        private History(KeyValue first) {
            newest = first;
        }
    }

    private final long compactRevision;
    private final SortedMap<Key, History> histories = new TreeMap<>();
    private final List<EventOrder> eventOrders = new ArrayList<>();

    /** The versions of the current revision, without their values. */
    private final List<KeyValue> events = new ArrayList<>();

    private RevisionKey last = new RevisionKey(0, 0, false);
    private boolean hasBumpMarker;

    /**
     * @param compactRevision -1 if there was no compaction. Records that it discards are dropped,
     *     which completes a compaction that etcd had not finished.
     */
    EtcdKeyIndex(long compactRevision) {
        this.compactRevision = compactRevision;
    }

    void add(Entry entry) {
        RevisionKey at = RevisionKey.decode(entry.key());
        advanceTo(at);
        if (!entry.value().hasRemaining() && at.revision() <= compactRevision) {
            // etcdutl's --bump-revision writes an empty record, and compacts at its revision.
            hasBumpMarker = true;
            return;
        }
        io.jangada.api.mvccpb.KeyValue stored = parse(entry.value());
        Key key = EtcdRecords.key(stored.getKey());
        check(!key.isEmpty(), "a version has an empty key");
        History history = histories.get(key);
        KeyValue version = withoutValue(history == null ? key : history.newest.key(), at, stored);
        if (at.revision() > compactRevision) {
            checkFollows(history == null ? null : history.newest, version);
        } else {
            histories.remove(key);
            history = null;
            if (at.tombstone() && at.revision() < compactRevision) {
                return;
            }
        }
        if (history == null) {
            history = new History(version);
            histories.put(version.key(), history);
        }
        history.newest = version;
        history.newestValueBytes = at.tombstone() ? 0 : stored.getValue().size();
        history.valueBytes += history.newestValueBytes;
        history.locations.add(
                new Location(
                        at.revision(),
                        at.tombstone(),
                        entry.valueOffset(),
                        entry.value().limit(),
                        checksum(entry.value())));
        if (at.revision() >= compactRevision) {
            events.add(version);
        }
    }

    /** After the compact revision, neither a revision nor a position within one may be missing. */
    private void advanceTo(RevisionKey at) {
        if (at.revision() < FIRST_WRITE_REVISION || at.revision() > REVISION_MAX) {
            throw new IllegalArgumentException("revision " + at.revision() + " is out of range");
        }
        boolean sameRevision = at.revision() == last.revision();
        boolean adjacent =
                sameRevision
                        ? at.position() == last.position() + 1
                        : at.position() == 0 && at.revision() == revision() + 1;
        if (!adjacent && at.revision() > compactRevision) {
            throw new IllegalArgumentException(
                    "the changes before revision %d.%d are missing"
                            .formatted(at.revision(), at.position()));
        }
        if (!sameRevision) {
            endRevision();
        }
        last = at;
    }

    /** Must also be called after the last record. */
    void endRevision() {
        if (last.revision() == compactRevision) {
            events.removeIf(this::isReplaced);
        }
        EventOrder order = EventOrder.of(events);
        if (order != null) {
            eventOrders.add(order);
        }
        events.clear();
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isReplaced(KeyValue version) {
        History history = histories.get(version.key());
        return history == null || history.newest != version;
    }

    private KeyValue withoutValue(Key key, RevisionKey at, io.jangada.api.mvccpb.KeyValue stored) {
        long revision = at.revision();
        if (at.tombstone()) {
            return KeyValue.tombstone(key, revision);
        }
        long created = stored.getCreateRevision();
        long version = stored.getVersion();
        // "etcdctl migrate" gives version 1 to every key of the v2 store, also to a modified one.
        boolean isCreation = version == 1 && revision > compactRevision;
        check(
                stored.getModRevision() == revision
                        && created >= FIRST_WRITE_REVISION
                        && version >= 1
                        && version <= REVISION_MAX
                        && (isCreation ? created == revision : created <= revision),
                "a version has invalid revisions or an invalid number");
        return new KeyValue(key, created, revision, version, Value.EMPTY, stored.getLease());
    }

    private static void checkFollows(@Nullable KeyValue previous, KeyValue version) {
        boolean follows =
                (previous == null || previous.isTombstone())
                        ? version.version() == 1
                        : version.isTombstone()
                                || (version.version() == previous.version() + 1
                                        && version.createRevision() == previous.createRevision());
        if (!follows) {
            throw new IllegalArgumentException(
                    "a change in revision %d does not follow from the previous version of its key"
                            .formatted(version.modRevision()));
        }
    }

    static io.jangada.api.mvccpb.KeyValue parse(ByteBuffer record) {
        return EtcdRecords.parse(io.jangada.api.mvccpb.KeyValue.parser(), record, "a version");
    }

    static int checksum(ByteBuffer record) {
        CRC32C crc = new CRC32C();
        crc.update(record.slice());
        return (int) crc.getValue();
    }

    /** The store's revision. A compaction may have removed all records of it. */
    long revision() {
        return Math.max(1, Math.max(last.revision(), compactRevision));
    }

    /** The revision of the last record; 0 if there is none. */
    long lastRecordRevision() {
        return last.revision();
    }

    boolean hasBumpMarker() {
        return hasBumpMarker;
    }

    SortedMap<Key, History> histories() {
        return histories;
    }

    List<EventOrder> eventOrders() {
        return eventOrders;
    }
}
