package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.QUOTA;
import static io.jangada.kv.StoreFixtures.apply;
import static io.jangada.kv.StoreFixtures.collectAllGarbage;
import static io.jangada.kv.StoreFixtures.pairs;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.puts;
import static io.jangada.kv.StoreFixtures.read;
import static io.jangada.kv.StoreFixtures.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.Compare.Relation;
import io.jangada.kv.Compare.Target;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.view.EventCursor;
import io.jangada.kv.store.Pin;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreBuilder;
import io.jangada.kv.store.StoreSnapshot;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** What a store asks of its engine, and how it commits, recovers and gives space back. */
final class EngineStoreTest {

    private static final long CACHE_BYTES = 64 << 10;
    private static final String LARGE = "v".repeat(200);
    private static final Range ALL = Range.of(KeyRange.ALL);

    private final ObservedEngine engine = new ObservedEngine();
    private Store store = Store.open(engine, CACHE_BYTES);

    private void commit() {
        store.commit(new WriteBatch());
    }

    private void restart() {
        engine.restart();
        store = Store.open(engine, CACHE_BYTES);
        engine.calls.clear();
    }

    private void fill(int keys, long lease) {
        for (int i = 0; i < keys; i++) {
            apply(
                    store,
                    new Put(
                            Key.of("k" + (100_000 + i)),
                            Value.of(LARGE),
                            lease,
                            false,
                            false,
                            false));
        }
        commit();
    }

    @Test
    void putsOfACommitShareOneWriteAndAHotKeyNeedsNoRead() {
        puts(store, "a", LARGE, LARGE, LARGE);
        commit();
        assertThat(pairs(store, read("a"))).containsExactly("a=" + LARGE);

        assertThat(engine.calls.stream().dropWhile(call -> !call.equals("get KEYS")))
                .containsExactly("get KEYS", "write");
    }

    @Test
    void snapshotFetchesItsValuesInBatches() {
        List<Value> values = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            values.add(Value.of(i % 3 == 0 ? "small" + i : LARGE + i));
            apply(store, Put.of(Key.of("k" + (9_999 - i)), values.getLast()));
        }
        commit();
        restart();

        try (StoreSnapshot snapshot = store.snapshot()) {
            values.forEach(
                    value -> assertThat(snapshot.nextByRevision()).returns(value, KeyValue::value));
            assertThat(engine.batches).isBetween(1, 100);

            engine.batches = 0;
            values.reversed()
                    .forEach(value -> assertThat(snapshot.next()).returns(value, KeyValue::value));
            assertThat(engine.batches).isBetween(1, 100);
        }
    }

    @Test
    void readsFillTheCache() {
        puts(store, "a", LARGE);
        commit();
        restart();

        for (int i = 0; i < 3; i++) {
            assertThat(pairs(store, read("a"))).containsExactly("a=" + LARGE);
        }
        assertThat(engine.calls).containsExactly("get KEYS", "get VALUES");
    }

    @Test
    void onlyReturnedOrComparedValuesAreRead() {
        fill(50, 0);
        restart();
        Compare version = Compare.of(KeyRange.ALL, Target.VERSION, Relation.EQUAL, 1);
        Range newestKeys = ALL.sort(new Range.Sort(Range.Order.DESCENDING, Range.Target.MOD));

        store.range(ALL.withCountOnly());
        store.range(ALL.withKeysOnly());
        store.range(newestKeys.withKeysOnly());
        store.txn(new Txn(List.of(version), List.of(), List.of()));
        store.txn(new Txn(List.of(version, version, version), List.of(), List.of()));
        assertThat(store.history().changes(2).peekVersion()).isNotNull();
        apply(store, DeleteRange.of(StoreFixtures.keyRange("k", "k100010")));
        assertThat(engine.calls).doesNotContain("get VALUES");

        store.range(newestKeys.limit(2));
        assertThat(engine.calls).filteredOn("get VALUES"::equals).hasSize(2);
    }

    @Test
    void idleCursorAndIdleGarbageCollectionDoNotTouchTheEngine() {
        puts(store, "a", "1", "2", "3");
        apply(store, new Compact(3));
        commit();
        collectAllGarbage(store);
        restart();
        EventCursor cursor = store.history().changes(4);
        assertThat(cursor.peekVersion()).isNotNull();
        cursor.advance();
        engine.calls.clear();

        assertThat(cursor.peekVersion()).isNull();
        assertThat(store.history().changes(5).peekVersion()).isNull();
        assertThat(store.collectGarbage(100)).isFalse();
        assertThat(engine.calls).isEmpty();
    }

    @Test
    void openDoesNotReadTheData() {
        fill(500, 0);
        engine.restart();
        engine.calls.clear();
        engine.largestScanBytes = 0;

        assertThat(Store.open(engine, CACHE_BYTES).keys()).isEqualTo(500);
        assertThat(engine.calls).hasSizeLessThan(8).doesNotContain("write");
        assertThat(engine.largestScanBytes).isZero();
    }

    @Test
    void giantRevisionIsWrittenSortedAndUndoneInBoundedSteps() {
        apply(store, new LeaseGrant(7, 10));
        fill(2_000, 7);
        SnapshotContents before = SnapshotContents.of(store);

        apply(store, new LeaseRevoke(7, 0));
        assertThat(store.keys()).isZero();
        restart();
        assertThat(SnapshotContents.of(store)).isEqualTo(before);
        assertThat(store.leasedKeys(7)).hasSize(2_000);

        KeyRange upperHalf = KeyRange.from(Key.of("k101000"));
        apply(store, txn(DeleteRange.of(upperHalf), DeleteRange.of(KeyRange.ALL)));
        assertThat(SnapshotContents.of(store).orders().getFirst().runs())
                .containsExactly(new EventOrder.Run(1_000, 1_000), new EventOrder.Run(0, 1_000));
        StoreFixtures.sortPastEventsByKey(store);
        assertThat(SnapshotContents.of(store).revisions().getLast().stream().map(KeyValue::key))
                .hasSize(2_000)
                .isSorted();

        assertThat(engine.largestBatchBytes).isLessThan(CACHE_BYTES / 4);
        assertThat(engine.largestScanBytes).isLessThan(CACHE_BYTES / 4);
    }

    @Test
    void restoreWritesBoundedBatches() {
        fill(1_000, 0);
        SnapshotContents contents = SnapshotContents.of(store);
        ObservedEngine target = new ObservedEngine();

        contents.restore(target, CACHE_BYTES);

        assertThat(target.largestBatchBytes).isLessThan(CACHE_BYTES / 4);
        assertThat(SnapshotContents.of(Store.open(target, 0))).isEqualTo(contents);
        assertThatThrownBy(() -> new StoreBuilder(target, 0))
                .hasMessage("the engine holds a store already");
    }

    @Test
    void commandThatFailedHalfwayCannotBeCommitted() {
        fill(200, 0);
        engine.writesLeft = 1;

        assertThatThrownBy(() -> apply(store, DeleteRange.of(KeyRange.ALL)))
                .isInstanceOf(EngineException.class);
        engine.writesLeft = Integer.MAX_VALUE;
        assertThatThrownBy(this::commit).hasMessageContaining("open the store again");
        restart();
        assertThat(read(store, ALL).count()).isEqualTo(200);
    }

    @Test
    void uncommittedCompactionFreesNothing() {
        store = Store.open(engine, 0);
        puts(store, "a", LARGE, "2");
        commit();
        apply(store, new Compact(3));
        while (store.collectGarbage(16)) {}
        restart();

        assertThat(pairs(store, read("a").at(2))).containsExactly("a=" + LARGE);
    }

    @Test
    void undoDoesNotBringBackATombstoneThatWasCollected() {
        store = Store.open(engine, 0);
        puts(store, "a", "1");
        apply(store, StoreFixtures.delete("a"));
        puts(store, "b", "1");
        apply(store, new Compact(4));
        commit();
        puts(store, "a", "uncommitted");
        while (store.collectGarbage(16)) {}
        restart();

        assertThat(engine.keys(Table.KEYS)).containsExactly(Records.headKey(Key.of("b")));
    }

    @Test
    void ownerMayWriteOnlyItsOwnMetadata() {
        for (Table table : Table.values()) {
            WriteBatch batch = new WriteBatch();
            batch.delete(table, table == Table.METADATA ? Records.COMMIT_KEY : new byte[] {'k'});
            assertThatThrownBy(() -> store.commit(batch))
                    .isInstanceOf(IllegalArgumentException.class);
        }

        assertThatThrownBy(() -> Store.open(engine, -1))
                .hasMessage("cacheBytes must not be negative, was -1");
    }

    @Test
    void readOnlyStoreRefusesWritesAndUnknownLeaseKeys() {
        apply(store, new LeaseGrant(7, 10));
        fill(200, 7);
        assertThat(Store.openReadOnly(engine, 0).leasedKeys(7)).hasSize(200);
        apply(store, new LeaseRevoke(7, 0));

        Store readOnly = Store.openReadOnly(engine, 0);
        assertThat(read(readOnly, ALL).count()).isEqualTo(200);
        assertThatThrownBy(() -> readOnly.leasedKeys(7)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> apply(readOnly, put("a", "1"))).hasMessageContaining("read-only");
    }

    @Test
    void readThatMayNotWaitDeclinesOnlyWhatIsNotCached() {
        puts(store, "cold", LARGE);
        commit();
        restart();
        puts(store, "hot", LARGE);
        commit();
        engine.directory.missCache(true);
        ResultBudget budget = ResultBudget.unlimited().streamAbove(0);

        assertThat(store.read(read("cold"), budget, false)).isNull();
        assertThat(store.read(txn(read("hot"), read("cold")), budget, false)).isNull();
        assertThat(isUnpinned()).isTrue();
        assertThat(store.read(read("hot"), ResultBudget.unlimited(), false))
                .isEqualTo(store.range(read("hot")));
    }

    private boolean isUnpinned() {
        List<String> ran = new ArrayList<>();
        store.retire(() -> ran.add("unused"));
        return !ran.isEmpty();
    }

    @Test
    void retiredStoreReportsOnceWhenItsLastPinIsClosed() {
        fill(1, 0);
        Pin pin = store.pin();
        StoreSnapshot snapshot = store.snapshot();
        Result streamed = store.range(ALL, ResultBudget.unlimited().streamAbove(0));
        List<String> ran = new ArrayList<>();

        store.retire(() -> ran.add("unused"));
        pin.close();
        snapshot.close();
        assertThat(ran).isEmpty();
        StoredPairs.release(streamed);
        store.pin().close();
        assertThat(ran).hasSize(1);
    }

    private void overwriteAndCompact(int mebibytes) {
        Put put = Put.of(Key.of("garbage"), Value.of("v".repeat(1 << 20)));
        for (int i = 0; i < mebibytes; i++) {
            store.apply(put, QUOTA);
        }
        puts(store, "garbage", "");
        apply(store, new Compact(store.revision()));
        commit();
        collectAllGarbage(store);
    }

    @Test
    void reclaimsSpaceOnceEnoughWasFreedEvenAcrossRestarts() {
        overwriteAndCompact(3);
        assertThat(engine.reclaims).isEmpty();
        restart();
        overwriteAndCompact(1);
        assertThat(engine.reclaims).hasSize(1);
        collectAllGarbage(store);
        assertThat(engine.reclaims).as("one at a time").hasSize(1);

        restart();
        collectAllGarbage(store);
        assertThat(engine.reclaims).as("the interrupted one is repeated").hasSize(2);
        engine.reclaims.getLast().complete(null);
        collectAllGarbage(store);
        restart();
        collectAllGarbage(store);
        assertThat(engine.reclaims).hasSize(2);
    }

    @Test
    void doesNotRewriteMuchDataForLittleGarbage() {
        Value value = Value.of("v".repeat(1 << 20));
        for (int i = 0; i < 22; i++) {
            apply(store, Put.of(Key.of("live" + i), value));
        }
        overwriteAndCompact(5);
        assertThat(engine.reclaims).isEmpty();
        overwriteAndCompact(1);
        assertThat(engine.reclaims).hasSize(1);
    }
}
