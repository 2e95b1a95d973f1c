package io.jangada.kv.internal.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Value;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CountedIndexTest {
    private static final int BYTES = 100_000;

    private final CountedIndex index = new CountedIndex(BYTES);
    private final BlockTally scan = new BlockTally(index, index.tree(), index.tree().keys(), 2, 2);

    private void find(String key) {
        scan.add(new KeyValue(Key.of(key), 2, 2, 1, Value.EMPTY, 0), true);
    }

    private static int depth(BlockTree tree) {
        BlockTree.Halves halves = tree.halves();
        return halves == null ? 0 : 1 + Math.max(depth(halves.left()), depth(halves.right()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5_000})
    void staysWithinItsMemoryAndBalanced(int prefixBytes) {
        for (int i = 10_000; i < 30_000; i++) {
            find("k".repeat(prefixBytes) + i);
            assertThat(index.tree().heapBytes).isLessThanOrEqualTo(BYTES);
        }
        assertThat(index.tree().blocks).isGreaterThan(4);
        assertThat(depth(index.tree())).isLessThan(28);
    }

    @Test
    void ignoresAScanThatGarbageCollectionHasPassed() {
        find("a");
        index.onCollect(Key.of("a"), 3);
        scan.finish();
        assertThat(index.tree().countAt(3)).isEqualTo(BlockTree.UNKNOWN);
    }

    @Test
    void splitsBlocksAtCollectedHeads() {
        for (int i = 1000; i < 2000; i++) {
            index.onCollect(Key.of("k" + i), 2);
        }
        assertThat(index.tree().blocks).isGreaterThan(10);
    }
}
