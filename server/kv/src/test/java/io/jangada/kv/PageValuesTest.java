package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** The values of a page are fetched together. */
final class PageValuesTest {
    private static final Range ALL = Range.of(KeyRange.prefix(Key.of("k")));
    private static final int KEY_BYTES = 256 + 4;

    private final ObservedEngine engine = new ObservedEngine();
    private Store store = Store.open(engine, 16 << 20);

    @BeforeEach
    void fillAndEmptyTheCache() {
        for (int i = 100; i < 600; i++) {
            store.apply(
                    StoreFixtures.put("k" + i, Integer.toString(i).repeat(300)),
                    StoreFixtures.QUOTA);
        }
        store.commit(new WriteBatch());
        store = Store.open(engine, 16 << 20);
        engine.calls.clear();
    }

    private List<String> lookups() {
        return engine.calls.stream().filter(call -> call.startsWith("get")).toList();
    }

    @Test
    void loadedPageTakesOneLookup() {
        assertThat(StoreFixtures.read(store, ALL).kvs())
                .hasSize(500)
                .allMatch(pair ->
                        pair.value()
                                .toString()
                                .equals(pair.key().toString().substring(1).repeat(300)));
        assertThat(lookups()).hasSize(500).containsOnly("get ORDERED_VALUES");
        assertThat(engine.batches).isOne();
    }

    @Test
    void streamedPageKeepsItsKeysAndLoadsBatchesWithinTheirSize() {
        ResultBudget budget =
                ResultBudget.unlimited().streamAbove(256 << 10).keepKeysWhile(_ -> true);
        try (StoredPairs pairs =
                (StoredPairs) ((Result.RangeResult) store.range(ALL, budget)).kvs()) {
            List<KeyValue> batch = pairs.read(7, 11 * KEY_BYTES - 1).loadAll();

            assertThat(lookups()).hasSize(10).containsOnly("get ORDERED_VALUES");
            assertThat(engine.batches).isOne();
            assertThat(batch).isEqualTo(pairs.subList(7, 17));
            assertThat(pairs.read(3, 0).loadAll()).containsExactly(pairs.get(3));
            assertThat(pairs.read(498, Long.MAX_VALUE).loadAll()).hasSize(2);
            assertThat(pairs.heapBytes()).isLessThan(500L * 100);
        }
    }

    @Test
    void listThatOutgrowsTheHeapForItsKeysScansAgain() {
        List<KeyValue> expected = StoreFixtures.read(store, ALL).kvs();
        Result result =
                store.range(
                        ALL,
                        ResultBudget.unlimited().streamAbove(36_000).keepKeysWhile(_ -> false));

        try (StoredPairs pairs = (StoredPairs) ((Result.RangeResult) result).kvs()) {
            assertThat(pairs.heapBytes()).isLessThan(500L * 2);
            assertThat(pairs.scanBytes()).isPositive();
            assertThat(pairs.read(0, Long.MAX_VALUE).loadAll()).isEqualTo(expected);
        }
    }

    @Test
    void listWithValuesKeepsItsKeysInTheGrantedHeap() {
        List<KeyValue> expected = StoreFixtures.read(store, ALL).kvs();
        Result result =
                store.range(
                        ALL,
                        ResultBudget.unlimited()
                                .streamAbove(0)
                                .rescanAbove(0)
                                .keepKeysWhile(_ -> true));
        engine.calls.clear();

        try (StoredPairs pairs = (StoredPairs) ((Result.RangeResult) result).kvs()) {
            assertThat(pairs.read(0, Long.MAX_VALUE).loadAll()).isEqualTo(expected);
            assertThat(engine.calls).containsOnly("get ORDERED_VALUES");
        }
    }

    @Test
    void packedKeysKeepShortValuesAndFindLongOnes() {
        for (int size = 0; size < 100; size++) {
            StoreFixtures.apply(store, StoreFixtures.put("k" + (200 + size), "v".repeat(size)));
        }
        List<KeyValue> expected = StoreFixtures.read(store, ALL).kvs();
        Result result =
                store.range(
                        ALL,
                        ResultBudget.unlimited().streamAbove(100_000).keepKeysWhile(_ -> true));
        engine.calls.clear();

        try (StoredPairs pairs = (StoredPairs) ((Result.RangeResult) result).kvs()) {
            assertThat(pairs.read(0, Long.MAX_VALUE).loadAll()).isEqualTo(expected);
            assertThat(engine.calls).hasSize(400).containsOnly("get ORDERED_VALUES");
        }
    }

    @Test
    void listThatScansStaysAtItsLongKey() {
        for (int i = 0; i < 3; i++) {
            StoreFixtures.apply(store, StoreFixtures.put("long" + i + "k".repeat(300_000), ""));
        }
        store.commit(new WriteBatch());
        Range longKeys = Range.of(KeyRange.prefix(Key.of("long")));
        Result result =
                store.range(longKeys, ResultBudget.unlimited().streamAbove(0).rescanAbove(0));

        try (StoredPairs pairs = (StoredPairs) ((Result.RangeResult) result).kvs()) {
            KeyVersion first = pairs.read(0, 1000).version(0);

            assertThat(pairs.read(0, 1000).version(0)).isSameAs(first);
        }
    }

    @Test
    void shortListWithoutKeysLooksThemUp() {
        Range few = Range.of(KeyRange.prefix(Key.of("k10")));
        Result result = store.range(few, ResultBudget.unlimited().streamAbove(0));

        try (StoredPairs pairs = (StoredPairs) ((Result.RangeResult) result).kvs()) {
            assertThat(pairs.scanBytes()).isZero();
            assertThat(pairs.read(0, Long.MAX_VALUE).loadAll())
                    .isEqualTo(StoreFixtures.read(store, few).kvs());
        }
    }

    @Test
    void listWithoutKeysScansForThemAtItsRevision() {
        List<KeyValue> expected = StoreFixtures.read(store, ALL).kvs();
        Result result = store.range(ALL, ResultBudget.unlimited().streamAbove(0));
        StoreFixtures.apply(store, StoreFixtures.put("k150", "updated"));
        StoreFixtures.apply(store, StoreFixtures.put("k150a", "created"));
        StoreFixtures.apply(store, StoreFixtures.delete("k151"));
        engine.calls.clear();

        try (StoredPairs pairs = (StoredPairs) ((Result.RangeResult) result).kvs()) {
            assertThat(pairs.read(7, 200L * KEY_BYTES).loadAll())
                    .isEqualTo(expected.subList(7, 207));
            assertThat(lookups()).containsOnly("get ORDERED_VALUES");
            assertThat(pairs.read(400, Long.MAX_VALUE).loadAll())
                    .isEqualTo(expected.subList(400, 500));
        }
    }
}
