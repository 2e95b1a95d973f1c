package io.jangada.kv.internal.record;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A list that encodes its items in blocks. One thread appends, and any thread may read once it has
 * finished.
 */
public abstract class PackedList<T> {
    static final int BLOCK_SIZE = 32;

    /** The header and padding of an array, and the reference to it. */
    private static final long BLOCK_OVERHEAD_BYTES = 24;

    private record Block<T>(int number, List<T> items) {}

    private final List<byte[]> blocks = new ArrayList<>();

    /** The items after the last whole block. */
    private final List<T> tail = new ArrayList<>();

    private long blockBytes;

    /** The block that was read last, as most reads are sequential. */
    private volatile @Nullable Block<T> decoded;

    abstract void encode(List<T> items, RecordOutput out);

    abstract List<T> decode(RecordInput in);

    public void add(T item) {
        tail.add(item);
        if (tail.size() == BLOCK_SIZE) {
            RecordOutput out = new RecordOutput(32 * BLOCK_SIZE);
            encode(tail, out);
            blocks.add(out.toArray());
            blockBytes += out.size() + BLOCK_OVERHEAD_BYTES;
            tail.clear();
        }
    }

    public int size() {
        return blocks.size() * BLOCK_SIZE + tail.size();
    }

    public T get(int index) {
        int number = Objects.checkIndex(index, size()) / BLOCK_SIZE;
        if (number == blocks.size()) {
            return tail.get(index % BLOCK_SIZE);
        }
        Block<T> block = decoded;
        if (block == null || block.number != number) {
            block =
                    new Block<>(
                            number,
                            decode(
                                    new CorruptionLatch()
                                            .input(blocks.get(number), "a block of a list")));
            decoded = block;
        }
        return block.items.get(index % BLOCK_SIZE);
    }

    /** The heap that the whole blocks take. */
    long blockBytes() {
        return blockBytes;
    }
}
