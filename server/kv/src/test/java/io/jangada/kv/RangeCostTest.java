package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.QUOTA;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Counts the records that ranges read, with one and ten times the keys. */
final class RangeCostTest {
    /** A few blocks of the index. */
    private static final int RECORDS_MAX = 400;

    private static final Range ALL = Range.of(KeyRange.prefix(Key.of("k")));

    private final ObservedEngine engine = new ObservedEngine();
    private final Store store = Store.open(engine, 16 << 20);

    private static Key key(int number) {
        return Key.of("k" + (100_000 + number));
    }

    private long putEach(int keys, int step) {
        for (int i = 0; i < keys; i += step) {
            store.apply(Put.of(key(i), Value.of("v")), QUOTA);
        }
        return store.revision();
    }

    private long cost(Runnable request) {
        store.commit(new WriteBatch());
        engine.recordsRead = 0;
        request.run();
        return engine.recordsRead;
    }

    private long cost(Range range, long expectedCount) {
        return cost(() ->
                assertThat(StoreFixtures.read(store, range).count()).isEqualTo(expectedCount));
    }

    private long costOfWrite(Command command) {
        ResultBudget budget = new ResultBudget(1 << 20, 100);
        long cost = cost(() -> store.apply(command, QUOTA, budget));
        assertThat(budget.isExceeded()).isFalse();
        return cost;
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 20_000})
    void onlyTheFirstCountScans(int keys) {
        long old = putEach(keys, 1);
        assertThat(cost(ALL.withCountOnly(), keys)).isEqualTo(keys);
        putEach(keys, 1);

        for (long revision : new long[] {0, old}) {
            Range inner = Range.of(KeyRange.of(key(77), key(keys - 23))).at(revision);
            assertThat(cost(inner.withCountOnly(), keys - 100)).isLessThan(RECORDS_MAX);
            assertThat(cost(inner.limit(10), keys - 100)).isLessThan(RECORDS_MAX);
            assertThat(costOfWrite(StoreFixtures.txn(StoreFixtures.put("x", "v"), inner.limit(10))))
                    .isLessThan(RECORDS_MAX);
        }
        Range last = ALL.sort(new Range.Sort(Range.Order.DESCENDING, Range.Target.KEY)).limit(1);
        assertThat(cost(last, keys)).isLessThan(RECORDS_MAX);
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 20_000})
    void correctsAnOlderRevisionOnce(int keys) {
        long old = putEach(keys, 2);
        putEach(keys, 1);
        cost(ALL.at(old).limit(10), keys / 2);

        assertThat(
                        cost(
                                Range.of(KeyRange.of(key(500), Key.of("l"))).at(old).limit(10),
                                keys / 2 - 250))
                .isLessThan(RECORDS_MAX);

        cost(ALL.at(old + 2).withCountOnly(), keys / 2 + 1);
        Range secondPage =
                Range.of(KeyRange.of(key(18).successor(), Key.of("l"))).at(old).limit(10);
        assertThat(cost(secondPage, keys / 2 - 10)).isLessThan(RECORDS_MAX);
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 20_000})
    void skipsDeletedKeys(int keys) {
        putEach(keys, 1);
        store.apply(DeleteRange.of(ALL.keyRange()), QUOTA);
        cost(ALL, 0);

        Range owner = ALL.sort(new Range.Sort(Range.Order.ASCENDING, Range.Target.CREATE)).limit(1);
        assertThat(costOfWrite(StoreFixtures.txn(Put.of(key(999), Value.EMPTY), owner)))
                .isLessThan(RECORDS_MAX);
        assertThat(cost(ALL, 1)).isLessThan(RECORDS_MAX);
        assertThat(costOfWrite(DeleteRange.of(ALL.keyRange()))).isLessThan(RECORDS_MAX);
    }

    @Test
    void pageReadsItsBlocksWithOneScan() {
        putEach(2_000, 1);
        cost(ALL.withCountOnly(), 2_000);
        engine.calls.clear();

        assertThat(cost(() -> store.range(Range.of(KeyRange.of(key(70), key(570))).limit(500))))
                .isEqualTo(500);
        assertThat(engine.calls).containsOnlyOnce("scan KEYS");
    }

    @Test
    void transactionScansTheKeysThatItDeletedOnlyOnce() {
        putEach(2_000, 1);
        List<Operation> operations = new ArrayList<>(List.of(DeleteRange.of(ALL.keyRange())));
        operations.addAll(Collections.nCopies(50, ALL));

        assertThat(costOfWrite(new Txn(List.of(), operations, List.of()))).isLessThan(3 * 2_000);
    }

    @Test
    void scanLimitBoundsTheDeletedKeysBetweenLiveOnes() {
        putEach(2_000, 1);
        store.apply(DeleteRange.of(ALL.keyRange()), QUOTA);
        putEach(2_000, 50);
        Txn lists = new Txn(List.of(), Collections.nCopies(100, ALL), List.of());
        ResultBudget budget = new ResultBudget(Long.MAX_VALUE, 10_000);

        assertThat(cost(() -> store.apply(lists, QUOTA, budget))).isLessThan(2 * 10_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 300_000, 16 << 20})
    void scannedKeysDoNotDependOnTheIndex(long cacheBytes) {
        Store member = Store.open(new ObservedEngine(), cacheBytes);
        for (int i = 0; i < 500; i++) {
            member.apply(Put.of(key(i), Value.EMPTY), QUOTA);
        }
        for (Range.Order order : List.of(Range.Order.DESCENDING, Range.Order.ASCENDING)) {
            Txn page =
                    StoreFixtures.txn(ALL.sort(new Range.Sort(order, Range.Target.KEY)).limit(10));
            for (int scannedMax : new int[] {11, 10, 11}) {
                ResultBudget budget = new ResultBudget(1 << 20, scannedMax);
                member.apply(page, QUOTA, budget);
                assertThat(budget.isExceeded()).isEqualTo(scannedMax == 10);
            }
        }
    }
}
