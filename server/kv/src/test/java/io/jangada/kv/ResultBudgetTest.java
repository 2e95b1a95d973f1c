package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.QUOTA;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.puts;
import static io.jangada.kv.StoreFixtures.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;

import java.util.Comparator;
import java.util.List;
import java.util.Random;

/** Tests that a result budget limits results and never changes the effect of a command. */
final class ResultBudgetTest {
    private static final long ANY = Long.MAX_VALUE;
    private static final Range ALL = Range.of(KeyRange.ALL);

    /** After it has scanned one key, a small budget lets no range use the index. */
    private static final Range FIRST = Range.of(KeyRange.of(Key.of("a")));

    /** One-byte key, one-byte value. */
    private static final long PAIR = 258;

    private static Store threeKeys() {
        Store store = Store.inMemory();
        List.of("a", "b", "c").forEach(key -> puts(store, key, "1"));
        return store;
    }

    @Test
    void budgetChangesNeitherStateNorRejection() {
        int exceeded = 0;
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            RandomRequests requests = new RandomRequests(random);
            Store full = Store.inMemory();
            Store limited = Store.inMemory();
            for (int i = 0; i < 200; i++) {
                Command command = requests.unchecked();
                ResultBudget budget =
                        random.nextBoolean()
                                ? ResultBudget.none()
                                : new ResultBudget(random.nextInt(2000), random.nextInt(20));
                Result expected = full.apply(command, QUOTA);
                Result actual = limited.apply(command, QUOTA, budget);
                if (budget.isExceeded()) {
                    exceeded++;
                    assertThat(outline(actual)).isEqualTo(outline(expected));
                } else {
                    assertThat(actual).isEqualTo(expected);
                }
                assertThat(RetainedVersions.versions(limited))
                        .isEqualTo(RetainedVersions.versions(full));
                assertThat(limited.bytes()).isEqualTo(full.bytes());
                assertThat(limited.leases()).isEqualTo(full.leases());
                requests.around(full.revision());
            }
        }
        assertThat(exceeded).isPositive();
    }

    /** Returns what an exceeded budget must leave intact. */
    private static Object outline(Result result) {
        return switch (result) {
            case Result.PutResult put -> List.of("put", put.revision());
            case Result.RangeResult range -> List.of("range", range.revision());
            case Result.DeleteResult delete ->
                    List.of("delete", delete.revision(), delete.deleted());
            case Result.TxnResult txn ->
                    List.of(
                            txn.revision(),
                            txn.succeeded(),
                            txn.results().stream().map(ResultBudgetTest::outline).toList());
            case Result.CompactResult _, Result.Done _, Refusal _ -> result;
        };
    }

    @Test
    void emptyBudgetCollectsNothing() {
        Txn txn =
                txn(
                        new Put(Key.of("a"), Value.of("2"), 0, true, false, false),
                        ALL,
                        new DeleteRange(KeyRange.from(Key.of("b")), true));
        Result result = threeKeys().apply(txn, QUOTA, ResultBudget.none());
        assertThat(StoredPairs.bytesOf(result)).isZero();
        assertThat(StoredPairs.bytesOf(threeKeys().apply(txn, QUOTA))).isEqualTo(6 * PAIR);
    }

    @Test
    void operationsShareInclusiveLimits() {
        Txn txn = txn(ALL, txn(ALL), new DeleteRange(KeyRange.ALL, true));
        assertThat(exceeds(txn, new ResultBudget(9 * PAIR, ANY))).isFalse();
        assertThat(exceeds(txn, new ResultBudget(9 * PAIR - 1, ANY))).isTrue();
        long payload = 9 * (PAIR - SizeAccounting.OVERHEAD);
        assertThat(exceeds(txn, ResultBudget.unlimited().limitPayload(payload))).isFalse();
        assertThat(exceeds(txn, ResultBudget.unlimited().limitPayload(payload - 1))).isTrue();
    }

    @Test
    void countOnlyRangeIsBoundedByScannedKeys() {
        Txn txn = txn(put("a", "2"), FIRST, ALL.withCountOnly(), ALL.withCountOnly());
        assertThat(exceeds(txn, new ResultBudget(PAIR, 7))).isFalse();
        assertThat(exceeds(txn, new ResultBudget(PAIR, 6))).isTrue();
    }

    /** Members collect garbage at different times, and must cache the same responses. */
    @Test
    void scannedKeysDoNotDependOnGarbageCollection() {
        for (boolean collected : List.of(false, true)) {
            Store store = threeKeys();
            StoreFixtures.apply(store, StoreFixtures.delete("a"));
            StoreFixtures.apply(store, StoreFixtures.delete("b"));
            // This discards the tombstone of a, and retains that of b.
            StoreFixtures.apply(store, new Compact(store.revision()));
            if (collected) {
                StoreFixtures.collectAllGarbage(store);
            }

            for (int scannedMax : List.of(2, 3)) {
                ResultBudget budget = new ResultBudget(ANY, scannedMax);
                Result _ =
                        store.apply(
                                txn(
                                        put("c", "2"),
                                        Range.of(KeyRange.of(Key.of("c"))),
                                        ALL.withCountOnly()),
                                ANY,
                                budget);
                assertThat(budget.isExceeded()).isEqualTo(scannedMax == 2);
            }
        }
    }

    @Test
    void sortedRangeCountsOnlyWhatItReturns() {
        Range sorted = ALL.sort(new Range.Sort(Range.Order.DESCENDING, Range.Target.MOD));
        assertThat(exceeds(txn(sorted.limit(1)), new ResultBudget(PAIR, ANY))).isFalse();
        assertThat(exceeds(txn(sorted), new ResultBudget(PAIR, ANY))).isTrue();
    }

    @Test
    void sortedRangeWithLimitKeepsTiesInKeyOrderAcrossBatches() {
        Store store = Store.inMemory();
        Random random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            puts(store, "k" + i, "v" + random.nextInt(500));
        }
        List<KeyValue> expected =
                StoreFixtures.read(store, ALL).kvs().stream()
                        .sorted(Comparator.comparing(KeyValue::value).reversed())
                        .limit(30)
                        .toList();
        Range.Sort sort = new Range.Sort(Range.Order.DESCENDING, Range.Target.VALUE);
        assertThat(store.range(ALL.sort(sort).limit(30)))
                .isEqualTo(new Result.RangeResult(5001, expected, true, 5000));
    }

    @Test
    void budgetAppliesToReads() {
        ResultBudget ofRange = new ResultBudget(2 * PAIR, ANY);
        ResultBudget ofTxn = new ResultBudget(5 * PAIR, ANY);
        Result _ = threeKeys().range(ALL, ofRange);
        Result _ = threeKeys().txn(txn(ALL, ALL), ofTxn);
        assertThat(ofRange.isExceeded()).isTrue();
        assertThat(ofTxn.isExceeded()).isTrue();
    }

    private static boolean exceeds(Command command, ResultBudget budget) {
        Result _ = threeKeys().apply(command, QUOTA, budget);
        return budget.isExceeded();
    }
}
