package io.jangada.backup.etcdfile;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Value;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;

/**
 * A record of etcd's {@code key} bucket without its value, and where the whole record is.
 *
 * @param version the version, with an empty value
 * @param position the number of changes that precede this one in its revision
 * @param checksum the CRC32C of the record, to notice a change before it is read again
 */
record IndexedVersion(
        KeyValue version, long position, int valueBytes, long offset, int bytes, int checksum) {
    private static final int ORDER_BYTES = 2 * Long.BYTES;
    private static final int KEY_OFFSET = 6 * Long.BYTES + 3 * Integer.BYTES;

    /** Orders encoded versions by key, revision and position. */
    static final Comparator<byte[]> ORDER =
            (a, b) -> {
                int byKey =
                        Arrays.compareUnsigned(a, KEY_OFFSET, a.length, b, KEY_OFFSET, b.length);
                return byKey != 0
                        ? byKey
                        : Arrays.compareUnsigned(a, 0, ORDER_BYTES, b, 0, ORDER_BYTES);
            };

    Key key() {
        return version.key();
    }

    long revision() {
        return version.modRevision();
    }

    byte[] encode() {
        return ByteBuffer.allocate(KEY_OFFSET + key().size())
                .putLong(revision())
                .putLong(position)
                .putLong(version.createRevision())
                .putLong(version.version())
                .putLong(version.lease())
                .putInt(valueBytes)
                .putLong(offset)
                .putInt(bytes)
                .putInt(checksum)
                .put(key().buffer())
                .array();
    }

    static IndexedVersion decode(byte[] encoded) {
        ByteBuffer from = ByteBuffer.wrap(encoded);
        Key key = Key.copyOf(from.slice(KEY_OFFSET, encoded.length - KEY_OFFSET));
        long revision = from.getLong();
        long position = from.getLong();
        return new IndexedVersion(
                new KeyValue(
                        key, from.getLong(), revision, from.getLong(), Value.EMPTY, from.getLong()),
                position,
                from.getInt(),
                from.getLong(),
                from.getInt(),
                from.getInt());
    }
}
