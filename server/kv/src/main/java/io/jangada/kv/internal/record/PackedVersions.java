package io.jangada.kv.internal.record;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The numbers and sizes of stored versions, without keys and values, in about 8 to 16 bytes each. A
 * block holds the differences between consecutive versions as varints. One thread appends, and any
 * thread may read once it has finished.
 */
public final class PackedVersions {

    private static final int BLOCK_SIZE = 32;

    /** The header and padding of an array, and the reference to it. */
    private static final long BLOCK_OVERHEAD_BYTES = 24;

    private static final long NUMBERS_BYTES = 72;

    /** What is kept of one version. */
    public record Numbers(
            long id,
            long modRevision,
            long createRevision,
            long version,
            long lease,
            int keySize,
            int valueSize) {

        private static final Numbers ZERO = new Numbers(0, 0, 0, 0, 0, 0, 0);

        public static Numbers of(StoredVersion stored) {
            return new Numbers(
                    stored.id(),
                    stored.modRevision(),
                    stored.createRevision(),
                    stored.version(),
                    stored.lease(),
                    stored.key().size(),
                    stored.valueSize());
        }

        public Records.Position position() {
            return new Records.Position(modRevision, id);
        }
    }

    private record Block(int number, List<Numbers> versions) {}

    private final List<byte[]> blocks = new ArrayList<>();

    /** The versions after the last whole block. */
    private final List<Numbers> tail = new ArrayList<>();

    /** The block that was read last, as most reads are sequential. */
    private volatile @Nullable Block decoded;

    public void add(Numbers version) {
        tail.add(version);
        if (tail.size() < BLOCK_SIZE) {
            return;
        }
        RecordOutput out = new RecordOutput(16 * BLOCK_SIZE);
        Numbers last = Numbers.ZERO;
        for (Numbers each : tail) {
            out.putZigZag(each.id - last.id)
                    .putZigZag(each.modRevision - last.modRevision)
                    .putVarint(each.version == 0 ? 0 : each.modRevision - each.createRevision + 1)
                    .putVarint(each.version)
                    .putZigZag(each.lease - last.lease)
                    .putVarint(each.keySize)
                    .putVarint(each.valueSize);
            last = each;
        }
        blocks.add(out.toArray());
        tail.clear();
    }

    public int size() {
        return blocks.size() * BLOCK_SIZE + tail.size();
    }

    public Numbers get(int index) {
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

    private static List<Numbers> decode(byte[] block) {
        RecordInput in = new CorruptionLatch().input(block, "a block of a list");
        List<Numbers> versions = new ArrayList<>(BLOCK_SIZE);
        Numbers last = Numbers.ZERO;
        while (in.hasRemaining()) {
            long id = last.id + in.getZigZag();
            long mod = last.modRevision + in.getZigZag();
            long age = in.getVarint();
            last =
                    new Numbers(
                            id,
                            mod,
                            age == 0 ? 0 : mod - age + 1,
                            in.getVarint(),
                            last.lease + in.getZigZag(),
                            in.getSize(),
                            in.getSize());
            versions.add(last);
        }
        return versions;
    }

    /** About how much heap this takes, with one decoded block. */
    public long heapBytes() {
        return encodedBytes()
                + blocks.size() * BLOCK_OVERHEAD_BYTES
                + (tail.size() + (blocks.isEmpty() ? 0 : BLOCK_SIZE)) * NUMBERS_BYTES;
    }

    /** The bytes of the encoded blocks. */
    public long encodedBytes() {
        return blocks.stream().mapToLong(block -> block.length).sum();
    }
}
