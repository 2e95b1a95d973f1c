package io.jangada.kv.internal.record;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Key;
import io.jangada.kv.Value;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.record.PackedVersions.Numbers;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The live versions of a list, with their keys. Within a block, a key omits the prefix that it
 * shares with the key before.
 */
public final class PackedKeys extends PackedList<StoredVersion> implements VersionIndex {

    /** The tail, and the buffers that encode it or the blocks that a reader has decoded. */
    private static final long UNPACKED_VERSIONS = 4L * BLOCK_SIZE;

    private final boolean findsValues;

    private int longestKeyBytes;

    /**
     * @param findsValues whether to keep what loading a value takes: its id and size, or the value
     *     itself if it is inline
     */
    public PackedKeys(boolean findsValues) {
        this.findsValues = findsValues;
    }

    /** The keys must ascend. */
    @Override
    public void add(StoredVersion version) {
        super.add(version);
        longestKeyBytes = Math.max(longestKeyBytes, version.key().size());
    }

    @Override
    void encode(List<StoredVersion> versions, RecordOutput out) {
        byte[] last = {};
        for (StoredVersion each : versions) {
            byte[] key = each.key().array();
            int shared = Math.max(0, Arrays.mismatch(last, key));
            out.putVarint(shared)
                    .putVarint(key.length - shared)
                    .putBytes(Arrays.copyOfRange(key, shared, key.length))
                    .putVarint(each.modRevision())
                    .putVarint(each.modRevision() - each.createRevision())
                    .putVarint(each.version())
                    .putVarint(each.lease());
            if (findsValues) {
                out.putVarint(each.id()).putVarint(each.valueSize());
                if (each.isInline()) {
                    out.putBytes(requireNonNull(each.value()).array());
                }
            }
            last = key;
        }
    }

    @Override
    List<StoredVersion> decode(RecordInput in) {
        List<StoredVersion> versions = new ArrayList<>(BLOCK_SIZE);
        byte[] key = {};
        while (in.hasRemaining()) {
            int shared = in.getSize();
            byte[] rest = in.getBytes(in.getSize());
            key = Arrays.copyOf(key, shared + rest.length);
            System.arraycopy(rest, 0, key, shared, rest.length);
            long mod = in.getVarint();
            long create = mod - in.getVarint();
            long version = in.getVarint();
            long lease = in.getVarint();
            long id = findsValues ? in.getVarint() : 0;
            int size = findsValues ? in.getSize() : 0;
            Value inline =
                    findsValues && size <= Records.INLINE_VALUE_BYTES_MAX
                            ? Value.wrap(in.getBytes(size))
                            : null;
            versions.add(
                    StoredVersion.alone(
                            Key.wrap(key), id, create, mod, version, lease, size, inline));
        }
        return versions;
    }

    @Override
    public Numbers numbers(int index) {
        return Numbers.of(version(index));
    }

    @Override
    public StoredVersion version(int index) {
        return get(index);
    }

    @Override
    public long heapBytes() {
        return blockBytes() + UNPACKED_VERSIONS * (SizeAccounting.OVERHEAD + longestKeyBytes);
    }
}
