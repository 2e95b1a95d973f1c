package io.jangada.kv.internal.command;

import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.internal.disk.PairCollector;
import io.jangada.kv.internal.disk.VersionReader;
import io.jangada.kv.internal.disk.VersionStorage;
import io.jangada.kv.internal.mvcc.KeyInterval;
import io.jangada.kv.internal.mvcc.KeyIntervalSet;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.record.EncodedVersion;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.view.RevisionView;
import io.jangada.kv.store.ResultBudget;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The write path of the store: creates the versions of one revision at a time. No reader can pin
 * the revision being written, so it is invisible until the store publishes it.
 */
final class RevisionWriter {

    /** A revocation looks up this many bytes of keys together. */
    private static final int REVOKED_BATCH_BYTES = 64 << 10;

    private final VersionStorage storage;
    private final VersionReader versions;
    private final SizeAccounting sizes;
    private final LeaseTable leases;

    /** The head that the next version replaces. */
    private final EncodedVersion head;

    /** The revision being written, and whether it has any version yet. */
    private long currentRevision;

    private boolean changed;

    /**
     * Null unless the current command has deleted a range. Nested transactions can hold tens of
     * thousands of overlapping deletes, and each would walk the tombstones of those before it.
     */
    private @Nullable KeyIntervalSet deletedRanges;

    /** Creates a writer that continues after {@code revision}. */
    RevisionWriter(
            VersionStorage storage,
            LeaseTable leases,
            long revision,
            SizeAccounting.Totals totals) {
        this.storage = storage;
        this.versions = storage.reader();
        this.leases = leases;
        this.head = new EncodedVersion(storage.corruption());
        this.sizes = new SizeAccounting(totals);
        this.currentRevision = revision + 1;
    }

    Result.PutResult put(Put put, ResultBudget budget) {
        Key key = put.key();
        if (deletedRanges != null) {
            deletedRanges.removeIntervalOf(key); // A later delete has to find this key.
        }
        KeyVersion loaded = put.prevKv() || put.ignoreValue() ? liveVersion(key) : null;
        Value value =
                loaded != null && put.ignoreValue() ? versions.load(loaded).value() : put.value();
        KeyValue prev =
                loaded != null && put.prevKv() && budget.tryAdd(loaded, false)
                        ? budget.tryRead(() -> versions.loadReplaced(loaded, budget)).orElse(null)
                        : null;
        EncodedVersion old = versions.readNewest(key, head);
        boolean creates = old == null || old.isTombstone();
        long created = creates ? currentRevision : head.createRevision();
        long version = creates ? 1 : head.version() + 1;
        long lease = !creates && put.ignoreLease() ? head.lease() : put.lease();
        write(old, new KeyValue(key, created, currentRevision, version, value, lease));
        return new Result.PutResult(currentRevision, prev);
    }

    Result.DeleteResult delete(DeleteRange delete, ResultBudget budget) {
        PairCollector prevs =
                versions.collector(budget, Range.of(delete.keyRange()), currentRevision);
        long keysBefore = sizes.keys();
        for (Iterable<StoredVersion> part : findLive(delete.keyRange())) {
            for (StoredVersion old : part) {
                writeTombstone(old);
                if (delete.prevKv() && budget.tryAdd(old, false)) {
                    prevs.add(old);
                }
            }
        }
        return new Result.DeleteResult(
                revision(),
                keysBefore - sizes.keys(),
                budget.tryRead(() -> prevs.finish(currentRevision)).orElse(List.of()));
    }

    private List<Iterable<StoredVersion>> findLive(KeyRange keys) {
        if (keys.isSingleKey()) {
            StoredVersion live = liveVersion(keys.key());
            return live == null ? List.of() : List.of(List.of(live));
        }
        if (deletedRanges == null) {
            deletedRanges = new KeyIntervalSet();
        }
        return deletedRanges.add(KeyInterval.of(keys)).stream()
                .map(part -> versions.live(part, currentRevision, Long.MAX_VALUE))
                .toList();
    }

    /** Ends a lease and deletes its keys. */
    void revoke(long lease) {
        Iterator<Key> attached = leases.remove(lease).iterator();
        while (attached.hasNext()) {
            List<Key> keys = new ArrayList<>();
            for (long bytes = 0; bytes < REVOKED_BATCH_BYTES && attached.hasNext(); ) {
                keys.add(attached.next());
                bytes += SizeAccounting.OVERHEAD + keys.getLast().size();
            }
            versions.newestOfLeased(keys).forEach(this::writeTombstone);
        }
    }

    /** Writes a version as another store has it. A tombstone needs a live key. */
    void copy(KeyValue version) {
        EncodedVersion newest = versions.readNewest(version.key(), head);
        if (!version.isTombstone() || (newest != null && !newest.isTombstone())) {
            write(newest, version);
        }
    }

    /** Completes a later revision that has no version. */
    void skipTo(long revision) {
        currentRevision = revision;
        changed = true;
        long _ = endCommand();
    }

    private void writeTombstone(StoredVersion old) {
        Key key = old.key();
        write(head.read(key, Records.encode(old)), KeyValue.tombstone(key, currentRevision));
    }

    private void write(@Nullable EncodedVersion replaced, KeyValue version) {
        changed = true;
        sizes.add(replaced, version);
        storage.append(replaced, version, sizes.discardedBytes());
    }

    /** The current version of the key; null if it does not exist. */
    @Nullable StoredVersion liveVersion(Key key) {
        StoredVersion newest = versions.newest(key);
        return newest == null || newest.isTombstone() ? null : newest;
    }

    /** The revision being written if it has a version yet, otherwise the one before. */
    long revision() {
        return changed ? currentRevision : currentRevision - 1;
    }

    /** A view that includes the unpublished writes. */
    RevisionView view() {
        return new RevisionView(versions, currentRevision);
    }

    /** Ends the current revision if it has any version, and returns the last completed revision. */
    long endCommand() {
        deletedRanges = null;
        head.clear();
        if (changed) {
            storage.endRevision(currentRevision, sizes.endRevision());
            currentRevision++;
            changed = false;
        }
        return currentRevision - 1;
    }

    void compact(long revision) {
        sizes.compact(storage.compact(revision));
    }

    SizeAccounting sizes() {
        return sizes;
    }
}
