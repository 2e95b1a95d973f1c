package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.apply;
import static io.jangada.kv.StoreFixtures.collectAllGarbage;
import static io.jangada.kv.StoreFixtures.delete;
import static io.jangada.kv.StoreFixtures.number;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.puts;
import static io.jangada.kv.StoreFixtures.read;
import static io.jangada.kv.StoreFixtures.txn;
import static io.jangada.kv.StoreFixtures.when;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Compare.Relation;
import io.jangada.kv.Compare.Target;
import io.jangada.kv.store.Pin;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests the store's size accounting and its quota alarm. */
class QuotaTest {

    private static final long PUT = 256 + 2;

    private final Store store = Store.inMemory();

    @Test
    void versionCostsItsBytesPlusOverhead() {
        puts(store, "a", "1", "22");
        assertThat(store.bytes()).isEqualTo(256 + 1 + 1 + 256 + 1 + 2);
        apply(store, delete("a"));
        assertThat(store.bytes()).isEqualTo(256 + 1 + 1 + 256 + 1 + 2 + 256 + 1);
    }

    @Test
    void sizeIgnoresPinsAndGarbageCollection() {
        puts(store, "a", "1", "2", "3");
        Pin pin = requireNonNull(store.pin(2));
        apply(store, new Compact(4));
        assertThat(store.bytes()).isEqualTo(PUT);
        collectAllGarbage(store);
        assertThat(store.bytes()).isEqualTo(PUT);
        assertThat(RetainedVersions.bytes(store)).isEqualTo(3 * PUT);
        pin.close();
        collectAllGarbage(store);
        assertThat(RetainedVersions.bytes(store)).isEqualTo(PUT);
    }

    @Test
    void sizeStaysCorrectOverManyRevisions() {
        for (int i = 0; i < 10_000; i++) {
            puts(store, "a", "1");
        }
        apply(store, new Compact(5_000));
        assertThat(store.bytes()).isEqualTo((10_001 - 5_000 + 1) * PUT);
        apply(store, new Compact(10_001));
        assertThat(store.bytes()).isEqualTo(PUT);
    }

    @Test
    void rejectsPutThatWouldReachQuota() {
        assertThat(store.apply(put("a", "1"), PUT)).isEqualTo(Refusal.NO_SPACE);
        assertThat(store.isFull()).isTrue();
        Store other = Store.inMemory();
        assertThat(other.apply(put("a", "1"), PUT + 1)).isInstanceOf(Result.PutResult.class);
        assertThat(other.isFull()).isFalse();
    }

    @Test
    void disarmedAlarmIsRaisedAgainIfStillFull() {
        long quota = 10 * PUT;
        for (int i = 0; !store.isFull(); i++) {
            store.apply(put("k" + i, "1"), quota);
        }
        assertThat(store.apply(new Disarm(), quota)).isInstanceOf(Result.Done.class);
        assertThat(store.isFull()).isFalse();
        assertThat(store.apply(put("a", "1"), quota)).isEqualTo(Refusal.NO_SPACE);
        assertThat(store.isFull()).isTrue();
        store.apply(delete("k0"), quota);
        store.apply(new Compact(store.revision()), quota);
        assertThat(store.isFull()).as("not below nine tenths yet").isTrue();
        store.apply(new Disarm(), quota);
        assertThat(store.apply(put("a", "1"), quota + PUT)).isInstanceOf(Result.PutResult.class);
    }

    @Test
    void fullStoreRejectsOnlyPuts() {
        long quota = 3 * PUT;
        store.apply(put("a", "1"), quota);
        store.apply(put("b", "1"), quota);
        assertThat(store.apply(put("b", "2"), quota)).isEqualTo(Refusal.NO_SPACE);
        assertThat(store.apply(put("b", "2"), quota)).isEqualTo(Refusal.NO_SPACE);
        Txn hidden =
                when(
                        number("a", Target.VERSION, Relation.EQUAL, 1),
                        List.of(read("a")),
                        List.of(txn(put("b", "2"))));
        assertThat(store.apply(hidden, quota)).isEqualTo(Refusal.NO_SPACE);
        assertThat(store.apply(txn(delete("a")), quota)).isInstanceOf(Result.TxnResult.class);
        assertThat(store.apply(delete("b"), quota)).isInstanceOf(Result.DeleteResult.class);
        assertThat(store.range(read("a").at(2))).isInstanceOf(Result.RangeResult.class);
        assertThat(store.apply(new Compact(4), quota)).isInstanceOf(Result.CompactResult.class);
    }

    @Test
    void alarmClearsBelowNinetyPercent() {
        long quota = 10 * PUT;
        for (int i = 0; i < 9; i++) {
            assertThat(store.apply(put("a", "1"), quota)).isInstanceOf(Result.PutResult.class);
        }
        assertThat(store.apply(put("a", "1"), quota)).isEqualTo(Refusal.NO_SPACE);
        store.apply(new Compact(2), quota);
        assertThat(store.bytes()).isEqualTo(9 * PUT);
        assertThat(store.isFull()).isTrue();
        assertThat(store.apply(put("", ""), quota)).isEqualTo(Refusal.NO_SPACE);
        store.apply(new Compact(3), quota);
        assertThat(store.bytes()).isEqualTo(8 * PUT);
        assertThat(store.isFull()).isFalse();
        assertThat(store.apply(put("a", "1"), quota)).isInstanceOf(Result.PutResult.class);
    }

    @Test
    void oneHugePutDoesNotBlockSmallOnes() {
        assertThat(store.apply(put("a", "1".repeat(5_000)), 5_000)).isEqualTo(Refusal.NO_SPACE);
        assertThat(store.apply(put("a", "1"), 5_000)).isInstanceOf(Result.PutResult.class);
        assertThat(store.isFull()).isFalse();
    }

    @Test
    void transactionCostsItsLargerBranch() {
        Txn txn =
                when(
                        number("a", Target.VERSION, Relation.EQUAL, 0),
                        List.of(put("a", "1")),
                        List.of(put("a", "1"), txn(put("b", "1"))));
        assertThat(store.apply(txn, 2 * PUT)).isEqualTo(Refusal.NO_SPACE);
        assertThat(Store.inMemory().apply(txn, 2 * PUT + 1)).isInstanceOf(Result.TxnResult.class);
    }
}
