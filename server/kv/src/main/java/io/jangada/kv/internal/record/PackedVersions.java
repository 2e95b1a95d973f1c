package io.jangada.kv.internal.record;

import java.util.ArrayList;
import java.util.List;

/**
 * The numbers and sizes of stored versions, without keys and values, in about 8 to 16 bytes each. A
 * block holds the differences between consecutive versions as varints.
 */
public final class PackedVersions extends PackedList<PackedVersions.Numbers> {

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

    @Override
    void encode(List<Numbers> versions, RecordOutput out) {
        Numbers last = Numbers.ZERO;
        for (Numbers each : versions) {
            out.putZigZag(each.id - last.id)
                    .putZigZag(each.modRevision - last.modRevision)
                    .putVarint(each.version == 0 ? 0 : each.modRevision - each.createRevision + 1)
                    .putVarint(each.version)
                    .putZigZag(each.lease - last.lease)
                    .putVarint(each.keySize)
                    .putVarint(each.valueSize);
            last = each;
        }
    }

    @Override
    List<Numbers> decode(RecordInput in) {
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
        int unpacked = size() % BLOCK_SIZE + (size() < BLOCK_SIZE ? 0 : BLOCK_SIZE);
        return blockBytes() + unpacked * NUMBERS_BYTES;
    }
}
