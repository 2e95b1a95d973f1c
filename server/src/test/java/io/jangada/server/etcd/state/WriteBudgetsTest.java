package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.database.DatabaseResultCodec;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.ResultBudget;
import io.jangada.kv.Span;
import io.jangada.kv.Store;
import io.jangada.kv.StoredPairs;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.server.member.StoreSelector;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.stream.IntStream;

final class WriteBudgetsTest {
    private static final Range ALL = Range.of(Span.ALL);

    private static final Range SORTED =
            ALL.sort(new Range.Sort(Range.Order.DESCENDING, Range.Target.MOD));

    private static Store filled(boolean onDisk, int keys, int valueBytes) {
        Store store =
                onDisk ? Store.open(new MemoryEngineDirectory().create(), 1 << 20) : new Store();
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resultsOfOneBatchShareTheFreeMemory(boolean onDisk) {
        Store store = filled(onDisk, 1_200, 0);
        long free = 1_300 * (onDisk ? ResultSizeLimits.SORT_BYTES_PER_KEY : 8);
        StoreStrategy strategy = new StoreSelector(() -> store, () -> 0).get().strategy();
        WriteBudgets budgets = new WriteBudgets(free);
        assertThat(fits(store, SORTED.limit(1_199), budgets.next(strategy))).isTrue();
        budgets.retain(store.range(ALL), strategy);
        assertThat(fits(store, SORTED.limit(1_199), budgets.next(strategy))).isFalse();
        budgets.endBatch();
        assertThat(fits(store, SORTED.limit(1_199), budgets.next(strategy))).isTrue();
    }

    @Test
    void memberWithoutFreeMemoryLoadsEveryResultThatASessionCaches() {
        Store store = filled(true, DatabaseResultCodec.PAIRS_MAX, 110);
        ResultBudget budget = new WriteBudgets(0).next(DiskStrategy.INSTANCE);
        Result result = store.range(ALL, budget);

        assertThat(budget.isExceeded()).isFalse();
        assertThat(ResultMemory.hasStoredPairs(result)).isFalse();
        assertThat(DatabaseResultCodec.INSTANCE.isCacheable(result)).isTrue();
    }

    @Test
    void rangesAndDeletedPairsNeedNoFreeMemory() {
        Store store = filled(true, 1_500, 0);
        ResultBudget budget = new WriteBudgets(0).next(DiskStrategy.INSTANCE);
        Txn txn =
                new Txn(
                        List.of(),
                        List.of(ALL, SORTED, new DeleteRange(Span.ALL, true)),
                        List.of());
        Result result = store.apply(txn, Long.MAX_VALUE, budget);

        assertThat(budget.isExceeded()).isFalse();
        assertThat(ResultMemory.heapBytes(result, DiskStrategy.INSTANCE)).isLessThan(3_000);
        assertThat(result).isEqualTo(filled(false, 1_500, 0).apply(txn, Long.MAX_VALUE));
    }

    @Test
    void sessionJudgesAStoredResultWithoutReadingIt() {
        Result result =
                filled(true, 4, 100_000)
                        .range(ALL, new WriteBudgets(0).next(DiskStrategy.INSTANCE));
        StoredPairs.release(result); // A read would now throw.

        assertThat(ResultMemory.hasStoredPairs(result)).isTrue();
        assertThat(DatabaseResultCodec.INSTANCE.isCacheable(result)).isFalse();
    }

    @Test
    void previousValuesOfPutsNeedNoFreeMemory() {
        ResultBudget budget = new WriteBudgets(0).next(DiskStrategy.INSTANCE);
        Result result = filled(true, 6, 1 << 20).apply(overwrite(0, 6), Long.MAX_VALUE, budget);

        assertThat(budget.isExceeded()).isFalse();
        assertThat(ResultMemory.heapBytes(result, DiskStrategy.INSTANCE)).isLessThan(4_000);
        assertThat(ResultMemory.hasStoredPairs(result)).isTrue();
        Result loaded = ResultMemory.load((Result.Answer) result);
        StoredPairs.release(result); // A read would now throw.
        assertThat(DatabaseResultCodec.INSTANCE.isCacheable(result)).isFalse();
        Result expected = filled(false, 6, 1 << 20).apply(overwrite(0, 6), Long.MAX_VALUE);
        assertThat(loaded.equals(expected)).isTrue();
    }

    @Test
    void loadedResultsFillTheBatch() {
        Result result = filled(true, 2, 1 << 20).range(ALL);
        WriteBudgets budgets = new WriteBudgets(4 << 20);

        budgets.retain(result, DiskStrategy.INSTANCE);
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
