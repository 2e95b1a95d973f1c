package io.jangada.backup.etcdfile;

import static com.google.common.base.Preconditions.checkArgument;

import io.jangada.backup.bbolt.BboltReader;
import io.jangada.backup.bbolt.BboltReader.Entry;
import io.jangada.backup.bbolt.DamagedFileException;
import io.jangada.database.StoreSize;
import io.jangada.kv.Histories;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Value;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.DoubleConsumer;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;

/**
 * Sorts etcd's {@code key} bucket, which is in revision order, into the key order of a store
 * snapshot. It holds the key and the file offset of each version, but no value, and spills them to
 * temporary files.
 *
 * <p>It applies the rules of {@link io.jangada.kv.store.StoreBuilder}, so that an error has an
 * offset and comes before anything is written.
 */
final class EtcdKeyIndex implements AutoCloseable {
    /** The same limit as that of {@code --bump-revision}. */
    static final long REVISION_MAX = Long.MAX_VALUE / 2;

    private static final long FIRST_WRITE_REVISION = 2;

    /**
     * The figures of the keys.
     *
     * @param keys the number of live keys
     * @param detachedKeys how many of them name a lease that does not exist
     * @param withoutHistory the size of their newest versions
     * @param withHistory the size of all uncompacted versions
     */
    record Totals(long keys, long detachedKeys, StoreSize withoutHistory, StoreSize withHistory) {}

    private final long compactRevision;
    private final Histories histories;
    private final ExternalSorter versions;
    private final EventOrderIndex eventOrders;
    private long versionCount;

    private RevisionKey last = new RevisionKey(0, 0, false);
    private Key lastKey = Key.EMPTY;
    private boolean hasBumpMarker;

    /** No revision outside this range has events that are not in key order. */
    private long firstReordered = Long.MAX_VALUE;

    private long lastReordered;

    /**
     * @param compactRevision -1 if there was no compaction
     * @param memoryBytes the heap for sorting
     */
    EtcdKeyIndex(
            long compactRevision, Histories histories, Path temporaryDirectory, long memoryBytes) {
        this.compactRevision = compactRevision;
        this.histories = histories;
        this.versions =
                new ExternalSorter(IndexedVersion.ORDER, temporaryDirectory, memoryBytes / 2);
        this.eventOrders = new EventOrderIndex(temporaryDirectory, memoryBytes / 2);
    }

    /**
     * @throws IllegalArgumentException if the record is invalid
     */
    void add(Entry entry) {
        RevisionKey at = RevisionKey.decode(entry.key());
        if (!entry.value().hasRemaining()
                && at.revision() > compactRevision
                && histories.firstChangeFrom(at.revision()) != at.revision()) {
            hasBumpMarker = true; // The backup was taken right after a jump.
            return;
        }
        advanceTo(at);
        if (!entry.value().hasRemaining() && at.revision() <= compactRevision) {
            // etcdutl's --bump-revision writes an empty record, and compacts at its revision.
            hasBumpMarker = true;
            return;
        }
        io.jangada.api.mvccpb.KeyValue stored = parse(entry.value());
        Key key = EtcdRecords.key(stored.getKey());
        checkArgument(!key.isEmpty(), "a version has an empty key");
        if (key.compareTo(lastKey) < 0 && at.revision() >= compactRevision) {
            firstReordered = Math.min(firstReordered, at.revision());
            lastReordered = at.revision();
        }
        lastKey = key;
        versionCount++;
        versions.add(
                new IndexedVersion(
                                withoutValue(key, at, stored),
                                at.position(),
                                at.tombstone() ? 0 : stored.getValue().size(),
                                entry.valueOffset(),
                                entry.value().limit(),
                                checksum(entry.value()))
                        .encode());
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
                        : at.position() == 0
                                && at.revision()
                                        == histories.firstChangeFrom(reachedRevision() + 1);
        if (!adjacent && at.revision() > compactRevision) {
            throw new IllegalArgumentException(
                    "the changes before revision %d.%d are missing"
                            .formatted(at.revision(), at.position()));
        }
        if (!sameRevision) {
            lastKey = Key.EMPTY;
        }
        last = at;
    }

    /**
     * Checks the history of each key. Call it once, after the last record.
     *
     * @param leaseExists says whether a lease ID was granted
     * @param onProgress receives the share that is done, from 0 to 1
     */
    Totals finish(BboltReader reader, LongPredicate leaseExists, DoubleConsumer onProgress)
            throws DamagedFileException {
        long keys = 0;
        long detachedKeys = 0;
        StoreSize withoutHistory = new StoreSize();
        StoreSize withHistory = new StoreSize();
        long retainedCount = 0;
        KeyValue previous = null;
        RetainedVersions retained = retainedVersions();
        for (IndexedVersion next = retained.next(); next != null; next = retained.next()) {
            KeyValue version = next.version();
            if (next.revision() > compactRevision && !follows(previous, version)) {
                throw reader.damaged(
                        next.offset(),
                        "a change in revision %d does not follow from the previous version of its key"
                                .formatted(next.revision()));
            }
            if (next.revision() >= firstReordered && next.revision() <= lastReordered) {
                eventOrders.add(next);
            }
            withHistory.addVersion(next.key().size(), next.valueBytes(), retained.isNewest());
            if (retained.isNewest() && !version.isTombstone()) {
                keys++;
                withoutHistory.addVersion(next.key().size(), next.valueBytes(), true);
                detachedKeys += version.lease() == 0 || leaseExists.test(version.lease()) ? 0 : 1;
            }
            previous = retained.isNewest() ? null : version;
            onProgress.accept((double) ++retainedCount / versionCount);
        }
        versionCount = retainedCount;
        return new Totals(keys, detachedKeys, withoutHistory, withHistory);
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
        checkArgument(
                stored.getModRevision() == revision
                        && created >= FIRST_WRITE_REVISION
                        && version >= 1
                        && version <= REVISION_MAX
                        && (isCreation ? created == revision : created <= revision),
                "a version has invalid revisions or an invalid number");
        return new KeyValue(key, created, revision, version, Value.EMPTY, stored.getLease());
    }

    private static boolean follows(@Nullable KeyValue previous, KeyValue version) {
        return (previous == null || previous.isTombstone())
                ? version.version() == 1
                : version.isTombstone()
                        || (version.version() == previous.version() + 1
                                && version.createRevision() == previous.createRevision());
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
        return histories.firstChangeFrom(reachedRevision() + 1) - 1;
    }

    private long reachedRevision() {
        return Math.max(1, Math.max(last.revision(), compactRevision));
    }

    /** The revision of the last record; 0 if there is none. */
    long lastRecordRevision() {
        return last.revision();
    }

    boolean hasBumpMarker() {
        return hasBumpMarker;
    }

    RetainedVersions retainedVersions() {
        return new RetainedVersions(versions.iterator(), compactRevision);
    }

    /** The number of uncompacted versions; valid after {@link #finish}. */
    long versionCount() {
        return versionCount;
    }

    /** Valid after {@link #finish}. */
    EventOrderIndex.Cursor eventOrders() {
        return eventOrders.cursor();
    }

    @Override
    public void close() {
        versions.close();
        eventOrders.close();
    }
}
