package io.jangada.backup.etcdfile;

import static com.google.protobuf.CodedOutputStream.computeUInt32Size;

import static io.jangada.api.mvccpb.KeyValue.VALUE_FIELD_NUMBER;

import com.google.common.collect.AbstractIterator;
import com.google.protobuf.UnsafeByteOperations;

import io.jangada.backup.bbolt.BboltWriter.Entry;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.store.StoreSnapshot;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;

/**
 * The entries of etcd's {@code key} bucket: a snapshot's versions by revision, and within a
 * revision in the order of their events. No watch can start before the compact revision, so key
 * order serves there.
 *
 * @param withValues false for the layout, which needs only the sizes
 */
record KeyBucketEntries(StoreSnapshot snapshot, boolean withValues) implements Iterable<Entry> {
    @Override
    public Iterator<Entry> iterator() {
        return new EntryIterator();
    }

    private final class EntryIterator extends AbstractIterator<Entry> {
        private final StoreSnapshot versions = snapshot.reopen();

        /** The revision of the last entry, and its position there. An empty store is at 1. */
        private long revision = 1;

        private long position;

        @Override
        protected @Nullable Entry computeNext() {
            KeyVersion version =
                    withValues ? versions.nextByRevision() : versions.nextVersionByRevision();
            if (version == null) {
                if (revision >= snapshot.revision()) {
                    return endOfData();
                }
                version = revisionMarker();
            }
            position = version.modRevision() == revision ? position + 1 : 0;
            revision = version.modRevision();
            RevisionKey key = new RevisionKey(revision, position, version.isTombstone());
            return entry(key.encode(), version);
        }
    }

    /**
     * Stands for a current revision that has no version, as after a revision bump. etcd's {@code
     * snapshot status} and {@code --bump-revision} take the revision from the last entry. No client
     * can read or watch the empty key.
     */
    private KeyValue revisionMarker() {
        return KeyValue.tombstone(Key.EMPTY, snapshot.revision());
    }

    /** Encodes an {@code mvccpb.KeyValue}. */
    private Entry entry(byte[] key, KeyVersion version) {
        var fields =
                io.jangada.api.mvccpb.KeyValue.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(version.key().array()))
                        .setLease(version.lease());
        if (!version.isTombstone()) {
            fields.setCreateRevision(version.createRevision())
                    .setModRevision(version.modRevision())
                    .setVersion(version.version());
        }
        if (withValues) {
            fields.setValue(UnsafeByteOperations.unsafeWrap(((KeyValue) version).value().array()));
            return Entry.of(key, fields.build().toByteArray());
        }
        int size = version.valueSize();
        // The value's length is encoded like a number.
        int valueField = size == 0 ? 0 : computeUInt32Size(VALUE_FIELD_NUMBER, size) + size;
        return new Entry(key, fields.build().getSerializedSize() + valueField, new byte[0]);
    }
}
