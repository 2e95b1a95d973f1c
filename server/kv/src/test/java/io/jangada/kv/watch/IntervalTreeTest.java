package io.jangada.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

final class IntervalTreeTest {
    private final IntervalTree<KeyRange> tree = new IntervalTree<>();

    private static Key key(int number) {
        return Key.of("k" + (100_000 + number));
    }

    @Test
    void findsWhatAWalkFinds() {
        Random random = new Random(1);
        List<KeyRange> model = new ArrayList<>();
        for (int step = 0; step < 5000; step++) {
            int start = random.nextInt(60);
            KeyRange keyRange =
                    random.nextInt(50) == 0
                            ? KeyRange.from(key(start))
                            : KeyRange.of(key(start), key(start + random.nextInt(-1, 7)));
            if (model.remove(keyRange)) {
                tree.remove(keyRange);
            } else {
                model.add(keyRange);
                tree.add(keyRange, keyRange);
            }
            Key key = key(random.nextInt(-2, 70));
            assertThat(find(key))
                    .containsExactlyInAnyOrderElementsOf(
                            model.stream().filter(each -> each.contains(key)).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 10_000})
    void visitsOnePathAmongUnrelatedRanges(int ranges) {
        for (int i = 0; i < ranges; i++) {
            int start = i % 2 == 0 ? i : 2 * ranges - i;
            KeyRange keyRange = KeyRange.of(key(start), key(start + 1));
            tree.add(keyRange, keyRange);
        }
        for (int i = 0; i < ranges; i += 98) {
            long before = tree.visits();
            assertThat(find(key(i))).hasSize(1);
            assertThat(tree.visits() - before).isLessThan(20);
        }
    }

    private List<KeyRange> find(Key key) {
        List<KeyRange> found = new ArrayList<>();
        tree.find(key, found::add);
        return found;
    }
}
