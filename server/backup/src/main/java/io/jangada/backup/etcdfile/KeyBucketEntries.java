package io.jangada.backup.etcdfile;

import com.google.common.collect.AbstractIterator;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;

import io.jangada.backup.bbolt.BboltWriter.Entry;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.store.StoreSnapshot;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The entries of etcd's {@code key} bucket: a snapshot's versions by revision, and within a
 * revision in the order of their events. No watch can start before the compact revision, so key
 * order serves there.
 */
record KeyBucketEntries(StoreSnapshot snapshot) implements Iterable<Entry> {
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
            KeyValue version = versions.nextByRevision();
            if (version == null) {
                if (revision >= snapshot.revision()) {
                    return endOfData();
                }
                version = revisionMarker();
            }
            position = version.modRevision() == revision ? position + 1 : 0;
            revision = version.modRevision();
            RevisionKey key = new RevisionKey(revision, position, version.isTombstone());
            return new Entry(ByteBuffer.wrap(key.encode()), encode(version));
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

    /**
     * Encodes an {@code mvccpb.KeyValue} around the store's own buffers. The generated class would
     * copy each value, twice for each backup.
     */
    private static List<ByteBuffer> encode(KeyValue version) {
        List<ByteBuffer> parts = new ArrayList<>();
        addBytes(parts, io.jangada.api.mvccpb.KeyValue.KEY_FIELD_NUMBER, version.key().buffer());
        if (version.isTombstone()) {
            return parts;
        }
        parts.add(
                ByteBuffer.wrap(
                        io.jangada.api.mvccpb.KeyValue.newBuilder()
                                .setCreateRevision(version.createRevision())
                                .setModRevision(version.modRevision())
                                .setVersion(version.version())
                                .build()
                                .toByteArray()));
        addBytes(
                parts, io.jangada.api.mvccpb.KeyValue.VALUE_FIELD_NUMBER, version.value().buffer());
        if (version.lease() != 0) {
            parts.add(
                    ByteBuffer.wrap(
                            io.jangada.api.mvccpb.KeyValue.newBuilder()
                                    .setLease(version.lease())
                                    .build()
                                    .toByteArray()));
        }
        return parts;
    }

    private static void addBytes(List<ByteBuffer> parts, int field, ByteBuffer bytes) {
        if (!bytes.hasRemaining()) {
            return;
        }
        byte[] prefix =
                new byte
                        [CodedOutputStream.computeTagSize(field)
                                + CodedOutputStream.computeUInt32SizeNoTag(bytes.remaining())];
        CodedOutputStream out = CodedOutputStream.newInstance(prefix);
        try {
            out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(bytes.remaining());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        parts.add(ByteBuffer.wrap(prefix));
        parts.add(bytes);
    }
}
