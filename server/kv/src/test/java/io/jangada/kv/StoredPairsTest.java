package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.QUOTA;
import static io.jangada.kv.StoreFixtures.apply;
import static io.jangada.kv.StoreFixtures.collectAllGarbage;
import static io.jangada.kv.StoreFixtures.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.Result.DeleteResult;
import io.jangada.kv.Result.RangeResult;
import io.jangada.kv.Result.TxnResult;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.internal.record.PackedVersions;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;

/** Large results of a store on an engine: sorted and returned without holding keys or values. */
final class StoredPairsTest {

    private static final Range ALL = Range.of(KeyRange.ALL);

    private final ObservedEngine engine = new ObservedEngine();
    private final Store disk = Store.open(engine, 256 << 10);
    private final Store unstreamed = Store.inMemory();

    private void fill(int puts) {
        Random random = new Random(1);
        List<Store> both = List.of(unstreamed, disk);
        both.forEach(store -> apply(store, new LeaseGrant(-7, 10)));
        for (int i = 0; i < puts; i++) {
            Key key = Key.of("k" + random.nextInt(2 * puts));
            Value value = Value.of("v".repeat(random.nextInt(100)) + random.nextInt(3));
            Put put = new Put(key, value, i % 5 == 0 ? -7 : 0, false, false, false);
            both.forEach(store -> apply(store, put));
        }
        disk.commit(new WriteBatch());
    }

    private static ResultBudget streaming() {
        return ResultBudget.unlimited().streamAbove(1_000);
    }

    @Test
    void answersSizesWithoutTheEngine() {
        fill(200);
        List<KeyValue> expected = ((RangeResult) unstreamed.range(ALL)).kvs();
        Result result = disk.range(ALL, streaming());
        engine.calls.clear();

        StoredPairs pairs = (StoredPairs) ((RangeResult) result).kvs();
        long payloadBytes = 0;
        for (int i = 0; i < expected.size(); i++) {
            KeyValue pair = expected.get(i);
            payloadBytes += pair.key().size() + pair.value().size();
        }
        assertThat(StoredPairs.payloadBytesOf(pairs)).isEqualTo(payloadBytes);
        assertThat(StoredPairs.bytesOf(result))
                .isEqualTo(StoredPairs.bytesOf(unstreamed.range(ALL)));
        assertThat(engine.calls).isEmpty();
        assertThat(expected.equals(pairs)).isTrue();
    }

    @Test
    void smallResultIsAnOrdinaryList() {
        fill(200);

        assertThat(((RangeResult) disk.range(ALL.limit(2), streaming())).kvs())
                .hasSize(2)
                .isNotInstanceOf(StoredPairs.class);
    }

    @Test
    void pairsOfAWriteSurviveCompactionUntilTheyAreReleased() {
        fill(200);
        Txn txn =
                txn(
                        StoreFixtures.put("new", "v".repeat(99)),
                        txn(ALL, new DeleteRange(KeyRange.ALL, true)));
        TxnResult result = (TxnResult) disk.apply(txn, QUOTA, streaming());
        TxnResult nested = (TxnResult) result.results().getLast();
        List<KeyValue> deleted = ((DeleteResult) nested.results().getLast()).prevs();
        apply(disk, StoreFixtures.put("later", ""));
        apply(disk, new Compact(disk.revision()));
        disk.commit(new WriteBatch());
        collectAllGarbage(disk);

        assertThat(deleted).isInstanceOf(StoredPairs.class);
        assertThat(result).isEqualTo(apply(unstreamed, txn));
        StoredPairs.release(result);
        assertThatThrownBy(deleted::getFirst).isInstanceOf(IllegalStateException.class);
        collectAllGarbage(disk);
        assertThat(engine.keys(Table.VALUES)).isEmpty();
    }

    private static ResultBudget rescanning() {
        return streaming().rescanAbove(10);
    }

    private static StoredPairs pairsOf(Result result) {
        return (StoredPairs) ((RangeResult) result).kvs();
    }

    @Test
    void filteredRangeIsScannedAgainInConstantMemory() {
        fill(600);
        Range range = ALL.filter(new Range.Filter(100, 0, 0, 550));
        List<KeyValue> expected = ((RangeResult) unstreamed.range(range)).kvs();
        StoredPairs pairs = pairsOf(disk.range(range, rescanning()));
        apply(disk, DeleteRange.of(KeyRange.ALL));
        apply(disk, new Compact(disk.revision()));
        disk.commit(new WriteBatch());
        collectAllGarbage(disk);

        assertThat(pairs.heapBytes()).isLessThan(1_000);
        assertThat(pairs.scanBytes()).isBetween(1L, pairs.bytes() / 4);
        assertThat(expected.equals(pairs)).isTrue();
        assertThat(pairs.get(200)).isEqualTo(expected.get(200));
        pairs.close();
        assertThatThrownBy(() -> pairs.read(0, Long.MAX_VALUE))
                .isInstanceOf(IllegalStateException.class);
        collectAllGarbage(disk);
        assertThat(engine.keys(Table.VALUES)).isEmpty();
    }

    @Test
    void firstListWithoutValuesKeepsItsKeysInTheGrantedHeap() {
        fill(600);
        Txn twice = txn(ALL.withKeysOnly(), ALL.withKeysOnly());
        List<Long> grants = new ArrayList<>();
        TxnResult result = (TxnResult) disk.txn(twice, rescanning().keepKeysWhile(grants::add));
        engine.calls.clear();

        assertThat(result.results().getFirst()).isEqualTo(unstreamed.range(ALL.withKeysOnly()));
        assertThat(engine.calls).isEmpty();
        assertThat(pairsOf(result.results().getFirst()).heapBytes()).isLessThan(grants.getLast());
        assertThat(pairsOf(result.results().getLast()).scanBytes()).isPositive();
    }

    @Test
    void listThatOutgrowsItsGrantIsScannedAgain() {
        fill(200);
        List.of(unstreamed, disk)
                .forEach(store -> apply(store, StoreFixtures.put("k3" + "0".repeat(10_000), "")));
        Result result =
                disk.range(ALL.withKeysOnly(), streaming().keepKeysWhile(bytes -> bytes < 200_000));

        assertThat(pairsOf(result).heapBytes()).isLessThan(1_000);
        assertThat(result).isEqualTo(unstreamed.range(ALL.withKeysOnly()));
    }

    @Test
    void rescannedListsOfAWriteSeeOnlyTheWritesBeforeThem() {
        fill(200);
        Txn txn =
                txn(
                        ALL,
                        StoreFixtures.put("new", "first"),
                        ALL,
                        new DeleteRange(KeyRange.prefix(Key.of("k1")), true),
                        ALL,
                        new DeleteRange(KeyRange.prefix(Key.of("k")), true),
                        StoreFixtures.put("newer", "second"));
        TxnResult result = (TxnResult) disk.apply(txn, QUOTA, rescanning());
        apply(disk, StoreFixtures.put("new", "later"));

        assertThat(pairsOf(result.results().get(2)).scanBytes()).isPositive();
        assertThat(((StoredPairs) ((DeleteResult) result.results().get(5)).prevs()).scanBytes())
                .isPositive();
        assertThat(result).isEqualTo(apply(unstreamed, txn));
    }

    @Test
    void previousValuesOfPutsAreReadWhenTheyAreUsed() {
        Value large = Value.of("v".repeat(2_000));
        apply(disk, Put.of(Key.of("a"), large));
        Put put = new Put(Key.of("a"), Value.EMPTY, 0, true, false, false);
        Result.PutResult result = (Result.PutResult) disk.apply(put, QUOTA, streaming());
        KeyValue previous = Objects.requireNonNull(result.prev());
        apply(disk, StoreFixtures.put("later", ""));
        apply(disk, new Compact(disk.revision()));
        disk.commit(new WriteBatch());
        collectAllGarbage(disk);
        engine.calls.clear();

        assertThat(StoredPairs.isStored(previous)).isTrue();
        assertThat(previous.value().size()).isEqualTo(2_000);
        assertThat(engine.calls).isEmpty();
        assertThat(previous.value()).isEqualTo(large);
        StoredPairs.release(result);
        assertThatThrownBy(previous.value()::buffer).isInstanceOf(IllegalStateException.class);
        collectAllGarbage(disk);
        assertThat(engine.keys(Table.VALUES)).isEmpty();
    }

    @Test
    void sortLimitCountsOnlyTheSortedPairsOfAllRanges() {
        fill(200);
        Range sorted = ALL.sort(new Range.Sort(Range.Order.DESCENDING, Range.Target.MOD)).limit(5);
        ResultBudget enough = rescanning().limitSortedKeys(10);
        ResultBudget tooSmall = rescanning().limitSortedKeys(9);
        Txn txn = txn(sorted, ALL, sorted);

        assertThat(disk.txn(txn, enough)).isEqualTo(unstreamed.txn(txn));
        disk.txn(txn, tooSmall);
        assertThat(enough.isExceeded()).isFalse();
        assertThat(tooSmall.isExceeded() && tooSmall.isSortLimitExceeded()).isTrue();
    }

    private static ResultBudget inPasses(int sortedKeysMax) {
        return streaming().limitSortedKeys(sortedKeysMax).sortInPasses();
    }

    @ParameterizedTest
    @EnumSource
    void sortsInPassesAsAWholeListIsSorted(Range.Target target) {
        fill(150);
        for (Range.Order order : List.of(Range.Order.ASCENDING, Range.Order.DESCENDING)) {
            for (int limit : new int[] {0, 85}) {
                Range range = ALL.sort(new Range.Sort(order, target)).limit(limit);
                Result result = disk.range(range, inPasses(80).rescanAbove(0));
                Result expected = unstreamed.range(range);
                assertThat(pairsOf(result).scanBytes()).isPositive();
                assertThat(result).as("%s", range).isEqualTo(expected);
                assertThat(StoredPairs.bytesOf(result)).isEqualTo(StoredPairs.bytesOf(expected));
            }
        }
    }

    @Test
    void passesAreLimitedAndNoCommandWaitsForThem() {
        fill(150);
        Range sorted = ALL.sort(new Range.Sort(Range.Order.DESCENDING, Range.Target.MOD));
        Put put = StoreFixtures.put("new", "v");

        assertThat(exceeds(inPasses(4), budget -> disk.range(sorted.limit(64), budget))).isFalse();
        assertThat(exceeds(inPasses(4), budget -> disk.range(sorted.limit(65), budget))).isTrue();
        assertThat(exceeds(inPasses(40), budget -> disk.apply(txn(put, sorted), QUOTA, budget)))
                .isFalse();
        assertThat(
                        exceeds(
                                inPasses(40),
                                budget -> disk.apply(txn(put, sorted.limit(41)), QUOTA, budget)))
                .isTrue();
    }

    private static boolean exceeds(ResultBudget budget, Function<ResultBudget, Result> request) {
        StoredPairs.release(request.apply(budget));
        return budget.isExceeded();
    }

    /** There are more candidates than one batch of the sort, and more than its memory holds. */
    @ParameterizedTest
    @EnumSource
    void sortsManyPairsAsAWholeListIsSorted(Range.Target target) {
        fill(1_600);
        for (Range.Order order : List.of(Range.Order.ASCENDING, Range.Order.DESCENDING)) {
            for (int limit : new int[] {0, 40}) {
                Range range = ALL.sort(new Range.Sort(order, target)).limit(limit);
                ResultBudget budget = limit == 0 ? streaming() : ResultBudget.unlimited();
                assertThat(disk.range(range, budget))
                        .as("%s", range)
                        .isEqualTo(unstreamed.range(range));
            }
        }
    }

    @Test
    void pairOfALargeStoreTakesAtMost16Bytes() {
        Random random = new Random(1);
        PackedVersions packed = new PackedVersions();
        for (int i = 0; i < 3_200; i++) {
            long revision = 2L + random.nextInt(20_000_000);
            packed.add(new PackedVersions.Numbers(revision, revision, revision, 1, 0, 40, 1024));
        }

        assertThat(packed.heapBytes()).isLessThanOrEqualTo(16L * packed.size());
    }
}
