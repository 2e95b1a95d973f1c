package io.jangada.kv.internal.record;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.KeyValue;
import io.jangada.kv.Value;
import io.jangada.kv.internal.record.StoredVersion.Previous;

/**
 * Encodes the versions that follow the first in a record of {@code KEYS}. Each is relative to the
 * one before it, so a new head copies the older ones without decoding them.
 */
final class OlderVersions {

    /** Bounds the older versions in a head, since every range reads their bytes. */
    private static final int BYTES_MAX = 24;

    private OlderVersions() {}

    /**
     * Garbage collection rewrites no head, so a head must not keep a value that it has replaced.
     */
    static boolean canFollow(EncodedVersion replaced) {
        return (replaced.valueSize() == 0 || !Records.isInline(replaced.valueSize()))
                && replaced.older().remaining() < BYTES_MAX;
    }

    /** Appends {@code replaced} and its own older versions to {@code newer}. */
    static void put(RecordOutput out, KeyValue newer, long newerId, EncodedVersion replaced) {
        long revisions = newer.modRevision() - replaced.modRevision();
        out.putByte(Records.flags(replaced.previous, replaced.lease()))
                .putVarint(revisions)
                .putZigZag(newerId - replaced.id - revisions)
                .putVarint(replaced.version())
                .putZigZag(newer.createRevision() - replaced.createRevision())
                .putVarint(replaced.valueSize());
        if (replaced.lease() != 0) {
            out.putLong(replaced.lease());
        }
        replaced.older().copyRestTo(out);
    }

    /** Decodes the version that follows {@code newer}. */
    static StoredVersion read(StoredVersion newer, CorruptionLatch corruption) {
        RecordInput in =
                corruption.input(requireNonNull(newer.older()).array(), "a version of a key");
        int flags = in.getByte();
        Previous previous = Records.previous(in, flags);
        long revisions = in.getVarint();
        long id = newer.id() - revisions - in.getZigZag();
        long version = in.getVarint();
        long create = newer.createRevision() - in.getZigZag();
        int size = in.getSize();
        long lease = Records.lease(in, flags);
        Value older = previous == Previous.NEXT ? Value.wrap(in.getRest()) : null;
        in.check(id > 0 && id < newer.id() && revisions < newer.modRevision());
        in.end();
        return new StoredVersion(
                newer.key(),
                id,
                create,
                newer.modRevision() - revisions,
                version,
                lease,
                size,
                previous,
                older,
                size == 0 ? Value.EMPTY : null);
    }
}
