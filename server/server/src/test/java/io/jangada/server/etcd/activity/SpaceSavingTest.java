package io.jangada.server.etcd.activity;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;

final class SpaceSavingTest {
    private static final int CAPACITY = 32;

    @Test
    void itemWithoutWeightTakesAFreeCounterAndEvictsNone() {
        SpaceSaving<String> sketch = new SpaceSaving<>(2);
        sketch.add("writer", 0, 10);
        sketch.add("writer", 1, 5);
        sketch.add("watcher", 0, 7);
        sketch.add("late", 0, 9);

        assertThat(sketch.rank(3).heaviest())
                .containsExactly(
                        new SpaceSaving.Estimate<>("writer", 1, 15, 0),
                        new SpaceSaving.Estimate<>("watcher", 0, 7, 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1000})
    void boundsEveryItemOfASkewedStream(int weightMax) {
        Random random = new Random(weightMax);
        SpaceSaving<Integer> sketch = new SpaceSaving<>(CAPACITY);
        Map<Integer, Long> exact = new HashMap<>();
        long total = 0;
        for (int i = 0; i < 50_000; i++) {
            // Other items are heavy in the second half, when the table is long full.
            int item = (int) Math.pow(10_000, random.nextDouble()) + (i < 25_000 ? 0 : 5000);
            long weight = 1L + random.nextInt(weightMax);
            sketch.add(item, weight, 2 * weight);
            exact.merge(item, weight, Long::sum);
            total += weight;
        }

        assertThat(sketch.rank(1000).heaviest()).hasSize(CAPACITY);
        assertThat(sketch.rank(CAPACITY).unlistedMax()).isBetween(1L, total / CAPACITY);
        assertThat(sketch.rank(2).heaviest())
                .extracting(SpaceSaving.Estimate::item)
                .containsExactlyInAnyOrder(1, 5001);
        for (int limit : new int[] {1, CAPACITY}) {
            SpaceSaving.Ranking<Integer> ranking = sketch.rank(limit);
            Map<Integer, Long> unlisted = new HashMap<>(exact);
            for (SpaceSaving.Estimate<Integer> each : ranking.heaviest()) {
                assertThat(unlisted.remove(each.item()))
                        .isBetween(each.weight(), each.weight() + each.error());
                assertThat(each.error()).isLessThanOrEqualTo(total / CAPACITY);
                assertThat(each.extra()).isEqualTo(2 * each.weight());
            }
            assertThat(unlisted.values()).allMatch(weight -> weight <= ranking.unlistedMax());
        }
    }
}
