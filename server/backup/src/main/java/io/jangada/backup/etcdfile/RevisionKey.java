package io.jangada.backup.etcdfile;

import java.nio.ByteBuffer;

/**
 * A key of etcd's {@code key} bucket: the revision (8 bytes, big-endian), '_', the position (8),
 * and 't' for a tombstone.
 *
 * @param position the number of changes that precede this one in its revision; etcd's sub-revision
 */
public record RevisionKey(long revision, long position, boolean tombstone) {
    private static final int BYTES = 17;
    private static final byte SEPARATOR = '_';
    private static final byte TOMBSTONE = 't';

    public byte[] encode() {
        ByteBuffer to = ByteBuffer.allocate(tombstone ? BYTES + 1 : BYTES);
        to.putLong(revision).put(SEPARATOR).putLong(position);
        if (tombstone) {
            to.put(TOMBSTONE);
        }
        return to.array();
    }

    /**
     * Decodes the remaining bytes of {@code bytes}, without consuming them.
     *
     * @throws IllegalArgumentException if they are not a revision key
     */
    public static RevisionKey decode(ByteBuffer bytes) {
        ByteBuffer from = bytes.slice();
        boolean tombstone = from.limit() == BYTES + 1 && from.get(BYTES) == TOMBSTONE;
        if ((from.limit() != BYTES && !tombstone) || from.get(Long.BYTES) != SEPARATOR) {
            throw new IllegalArgumentException(
                    "expected a revision, found %d other bytes".formatted(from.limit()));
        }
        long revision = from.getLong(0);
        long position = from.getLong(Long.BYTES + 1);
        if (revision < 0 || position < 0) {
            throw new IllegalArgumentException(
                    "revision %d.%d is negative".formatted(revision, position));
        }
        return new RevisionKey(revision, position, tombstone);
    }
}
