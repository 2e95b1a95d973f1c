package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.database.DatabaseResultCodec;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

final class WriteBudgetsTest {
    private static final Range ALL = Range.of(KeyRange.ALL);

    private static final Range SORTED =
            ALL.sort(new Range.Sort(Range.Order.DESCENDING, Range.Target.MOD));

    private static Store filled(int keys, int valueBytes) {
        Store store = Store.open(new MemoryEngineDirectory().create(), 1 << 20);
        Value value = Value.of("v".repeat(valueBytes));
        for (int i = 0; i < keys; i++) {
            Result _ = store.apply(Put.of(Key.of("k" + i), value), Long.MAX_VALUE);
        }
        return store;
    }

    private static boolean fits(Store store, Range range, ResultBudget budget) {
        Txn txn = new Txn(List.of(), List.of(range), List.of());
        StoredPairs.release(store.apply(txn, Long.MAX_VALUE, budget));
        return !budget.isExceeded();
    }

    @Test
    void resultsOfOneBatchShareTheFreeMemory() {
        Store store = filled(1_200, 0);
        long free = 1_300 * ResultBudgets.SORT_BYTES_PER_KEY;

        WriteBudgets budgets = new WriteBudgets(() -> free);
        assertThat(fits(store, SORTED.limit(1_199), budgets.next())).isTrue();
        budgets.retain(store.range(ALL));
        assertThat(fits(store, SORTED.limit(1_199), budgets.next())).isFalse();
        budgets.endBatch();
        assertThat(fits(store, SORTED.limit(1_199), budgets.next())).isTrue();
    }

    @Test
    void memberWithoutFreeMemoryLoadsEveryResultThatASessionCaches() {
        Store store = filled(DatabaseResultCodec.PAIRS_MAX, 110);
        ResultBudget budget = new WriteBudgets(() -> 0).next();
        Result result = store.range(ALL, budget);

        assertThat(budget.isExceeded()).isFalse();
        assertThat(ResultMemory.hasStoredPairs(result)).isFalse();
        assertThat(DatabaseResultCodec.INSTANCE.isCacheable(result)).isTrue();
    }

    @Test
    void rangesAndDeletedPairsNeedNoFreeMemory() {
        Store store = filled(1_500, 0);
        ResultBudget budget = new WriteBudgets(() -> 0).next();
        Txn txn =
                new Txn(
                        List.of(),
                        List.of(ALL, SORTED, new DeleteRange(KeyRange.ALL, true)),
                        List.of());
        Result result = store.apply(txn, Long.MAX_VALUE, budget);

        assertThat(budget.isExceeded()).isFalse();
        assertThat(ResultMemory.heapBytes(result)).isLessThan(3_000);
        assertThat(result).isEqualTo(filled(1_500, 0).apply(txn, Long.MAX_VALUE));
    }

    @Test
    void sessionJudgesAStoredResultWithoutReadingIt() {
        Result result = filled(4, 100_000).range(ALL, new WriteBudgets(() -> 0).next());
        StoredPairs.release(result); // A read would now throw.

        assertThat(ResultMemory.hasStoredPairs(result)).isTrue();
        assertThat(DatabaseResultCodec.INSTANCE.isCacheable(result)).isFalse();
    }

    @Test
    void previousValuesOfPutsNeedNoFreeMemory() {
        ResultBudget budget = new WriteBudgets(() -> 0).next();
        Result result = filled(6, 1 << 20).apply(overwrite(0, 6), Long.MAX_VALUE, budget);

        assertThat(budget.isExceeded()).isFalse();
        assertThat(ResultMemory.heapBytes(result)).isLessThan(4_000);
        assertThat(ResultMemory.hasStoredPairs(result)).isTrue();
        Result loaded =
                ResultMemory.mapPairs(
                        (Result.Answer) result,
                        pair -> KeyVersion.withValue(pair, Value.copyOf(pair.value().buffer())));
        StoredPairs.release(result); // A read would now throw.
        assertThat(DatabaseResultCodec.INSTANCE.isCacheable(result)).isFalse();
        Result expected = filled(6, 1 << 20).apply(overwrite(0, 6), Long.MAX_VALUE);
        assertThat(loaded.equals(expected)).isTrue();
    }

    @Test
    void loadedResultsFillTheBatch() {
        Result result = filled(2, 1 << 20).range(ALL);
        WriteBudgets budgets = new WriteBudgets(() -> 4 << 20);

        budgets.retain(result);
        assertThat(budgets.isBatchFull()).isTrue();
        budgets.endBatch();
        assertThat(budgets.isBatchFull()).isFalse();
    }

    private static Txn overwrite(int from, int to) {
        List<Operation> puts =
                IntStream.range(from, to)
                        .<Operation>mapToObj(
                                i -> new Put(Key.of("k" + i), Value.EMPTY, 0, true, false, false))
                        .toList();
        return new Txn(List.of(), puts, List.of());
    }
}
