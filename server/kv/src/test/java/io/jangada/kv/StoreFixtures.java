package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Compare.Relation;
import io.jangada.kv.Compare.Target;
import io.jangada.kv.Result.DeleteResult;
import io.jangada.kv.Result.PutResult;
import io.jangada.kv.Result.RangeResult;
import io.jangada.kv.Result.TxnResult;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreBuilder;
import io.jangada.kv.store.StoreSnapshot;

import java.util.List;

/** Short factory methods and helpers for the store's tests. */
public final class StoreFixtures {

    static final long QUOTA = 1L << 40;

    private StoreFixtures() {}

    static KeyRange singleKey(String key) {
        return KeyRange.of(Key.of(key));
    }

    static KeyRange keyRange(String key, String end) {
        return KeyRange.of(Key.of(key), Key.of(end));
    }

    public static Put put(String key, String value) {
        return Put.of(Key.of(key), Value.of(value));
    }

    static DeleteRange delete(String key) {
        return DeleteRange.of(singleKey(key));
    }

    static Range read(String key) {
        return Range.of(singleKey(key));
    }

    static Compare value(String key, Relation relation, String value) {
        return Compare.of(singleKey(key), relation, Value.of(value));
    }

    static Compare number(String key, Target target, Relation relation, long number) {
        return Compare.of(singleKey(key), target, relation, number);
    }

    public static Txn txn(Operation... operations) {
        return new Txn(List.of(), List.of(operations), List.of());
    }

    static Txn when(Compare compare, List<Operation> success, List<Operation> failure) {
        return new Txn(List.of(compare), success, failure);
    }

    public static Result apply(Store store, Command command) {
        return store.apply(command, QUOTA);
    }

    /** Puts these values under one key, one revision each. */
    static void puts(Store store, String key, String... values) {
        for (String value : values) {
            assertThat(apply(store, put(key, value))).isInstanceOf(PutResult.class);
        }
    }

    static DeleteResult applyDelete(Store store, DeleteRange delete) {
        return (DeleteResult) apply(store, delete);
    }

    public static TxnResult applyTxn(Store store, Txn txn) {
        return (TxnResult) apply(store, txn);
    }

    static RangeResult read(Store store, Range range) {
        return (RangeResult) store.range(range);
    }

    /** The keys and values of a result, like {@code [a=1, b=2]}. */
    static List<String> pairs(List<KeyValue> kvs) {
        return kvs.stream().map(kv -> kv.key() + "=" + kv.value()).toList();
    }

    static List<String> pairs(Store store, Range range) {
        return pairs(read(store, range).kvs());
    }

    /** Commits first, because a store collects only what a committed compaction has discarded. */
    static void collectAllGarbage(Store store) {
        store.commit(new WriteBatch());
        while (store.collectGarbage(16)) {}
    }

    /** Starts a restore of the snapshot into a new engine in memory. */
    static StoreBuilder builderOf(StoreSnapshot snapshot) {
        return new StoreBuilder(new MemoryEngineDirectory().create(), Store.MEMORY_CACHE_BYTES)
                .start(snapshot.header());
    }

    /** Does what the raise to cluster version 2 does to the events so far. */
    public static void sortPastEventsByKey(Store store) {
        store.sortEventsByKey();
        store.keepWriteOrder();
    }
}
