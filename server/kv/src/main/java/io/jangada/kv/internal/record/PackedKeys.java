package io.jangada.kv.internal.record;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Key;
import io.jangada.kv.Value;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.record.PackedVersions.Numbers;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The live versions of a list, with their keys. Within a block, a key omits the prefix that it
 * shares with the key before. One thread appends, and any thread may read once it has finished.
 */
public final class PackedKeys implements VersionIndex {
    private static final int BLOCK_SIZE = 32;

    /** The header and padding of an array, and the reference to it. */
    private static final long BLOCK_OVERHEAD_BYTES = 24;

    /** The tail, and the buffers that encode it or the blocks that a reader has decoded. */
    private static final long UNPACKED_VERSIONS = 4L * BLOCK_SIZE;

    private record Block(int number, List<StoredVersion> versions) {}

    private final boolean findsValues;
    private final List<byte[]> blocks = new ArrayList<>();

    /** The versions after the last whole block. */
    private final List<StoredVersion> tail = new ArrayList<>();

    private long blockBytes;
    private int longestKeyBytes;

    /** The block that was read last, as most reads are sequential. */
    private volatile @Nullable Block decoded;

    /**
     * @param findsValues whether to keep what loading a value takes: its id and size, or the value
     *     itself if it is inline
     */
    public PackedKeys(boolean findsValues) {
        this.findsValues = findsValues;
    }

    /** The keys must ascend. */
    public void add(StoredVersion version) {
        tail.add(version);
        longestKeyBytes = Math.max(longestKeyBytes, version.key().size());
        if (tail.size() == BLOCK_SIZE) {
            blocks.add(encode(tail));
            blockBytes += BLOCK_OVERHEAD_BYTES + blocks.getLast().length;
            tail.clear();
        }
    }

    private byte[] encode(List<StoredVersion> versions) {
        RecordOutput out = new RecordOutput(32 * BLOCK_SIZE);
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
        return out.toArray();
    }

    private List<StoredVersion> decode(byte[] block) {
        RecordInput in = new CorruptionLatch().input(block, "a block of a list");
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
    public int size() {
        return blocks.size() * BLOCK_SIZE + tail.size();
    }

    @Override
    public Numbers numbers(int index) {
        return Numbers.of(version(index));
    }

    @Override
    public StoredVersion version(int index) {
        int number = Objects.checkIndex(index, size()) / BLOCK_SIZE;
        if (number == blocks.size()) {
            return tail.get(index % BLOCK_SIZE);
        }
        Block block = decoded;
        if (block == null || block.number != number) {
            block = new Block(number, decode(blocks.get(number)));
            decoded = block;
        }
        return block.versions.get(index % BLOCK_SIZE);
    }

    @Override
    public long heapBytes() {
        return blockBytes + UNPACKED_VERSIONS * (SizeAccounting.OVERHEAD + longestKeyBytes);
    }
}
