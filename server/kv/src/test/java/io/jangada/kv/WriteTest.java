package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.apply;
import static io.jangada.kv.StoreFixtures.applyDelete;
import static io.jangada.kv.StoreFixtures.delete;
import static io.jangada.kv.StoreFixtures.keyRange;
import static io.jangada.kv.StoreFixtures.pairs;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.puts;
import static io.jangada.kv.StoreFixtures.read;
import static io.jangada.kv.StoreFixtures.singleKey;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Result.DeleteResult;
import io.jangada.kv.Result.PutResult;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests {@link Put} and {@link DeleteRange}. */
class WriteTest {

    private final Store store = Store.inMemory();

    @Test
    void eachWriteAdvancesRevisionByOne() {
        assertThat(apply(store, put("a", "1"))).isEqualTo(new PutResult(2, null));
        assertThat(apply(store, put("a", "1"))).isEqualTo(new PutResult(3, null));
        assertThat(store.revision()).isEqualTo(3);
    }

    @Test
    void versionCountsPutsEvenOfSameValue() {
        puts(store, "a", "1", "1");
        KeyValue kv = new KeyValue(Key.of("a"), 2, 3, 2, Value.of("1"), 0);
        assertThat(read(store, read("a")).kvs()).containsExactly(kv);
    }

    @Test
    void deletionResetsVersionAndCreateRevision() {
        puts(store, "a", "1", "2");
        apply(store, delete("a"));
        puts(store, "a", "3");
        KeyValue kv = new KeyValue(Key.of("a"), 5, 5, 1, Value.of("3"), 0);
        assertThat(read(store, read("a")).kvs()).containsExactly(kv);
    }

    @Test
    void prevKvReturnsOldVersionIfAny() {
        Put asking = new Put(Key.of("a"), Value.of("2"), 0, true, false, false);
        assertThat(apply(store, asking)).isEqualTo(new PutResult(2, null));
        KeyValue first = new KeyValue(Key.of("a"), 2, 2, 1, Value.of("2"), 0);
        assertThat(apply(store, asking)).isEqualTo(new PutResult(3, first));
        apply(store, delete("a"));
        assertThat(apply(store, asking)).isEqualTo(new PutResult(5, null));
    }

    @Test
    void ignoreValueKeepsValueOfExistingKey() {
        Put keeping = new Put(Key.of("a"), Value.EMPTY, 0, false, true, false);
        assertThat(apply(store, keeping)).isEqualTo(Refusal.KEY_NOT_FOUND);
        assertThat(store.revision()).isEqualTo(1);
        puts(store, "a", "1");
        assertThat(apply(store, keeping)).isEqualTo(new PutResult(3, null));
        assertThat(read(store, read("a")).kvs())
                .containsExactly(new KeyValue(Key.of("a"), 2, 3, 2, Value.of("1"), 0));
        apply(store, delete("a"));
        assertThat(apply(store, keeping)).isEqualTo(Refusal.KEY_NOT_FOUND);
    }

    @Test
    void ignoreLeaseNeedsExistingKey() {
        Put keeping = new Put(Key.of("a"), Value.of("2"), 0, false, false, true);
        assertThat(apply(store, keeping)).isEqualTo(Refusal.KEY_NOT_FOUND);
        puts(store, "a", "1");
        assertThat(apply(store, keeping)).isEqualTo(new PutResult(3, null));
        assertThat(pairs(store, read("a"))).containsExactly("a=2");
    }

    @Test
    void checksLeaseBeforeKey() {
        Put leased = new Put(Key.of("a"), Value.of("1"), 7, false, false, false);
        assertThat(apply(store, leased)).isEqualTo(Refusal.LEASE_NOT_FOUND);
        Put both = new Put(Key.of("a"), Value.EMPTY, 7, false, true, false);
        assertThat(apply(store, both)).isEqualTo(Refusal.LEASE_NOT_FOUND);
        assertThat(store.revision()).isEqualTo(1);
    }

    @Test
    void deletesRangeInOneRevision() {
        puts(store, "a", "1");
        puts(store, "b", "2");
        puts(store, "c", "3");
        assertThat(applyDelete(store, DeleteRange.of(keyRange("a", "c"))))
                .isEqualTo(new DeleteResult(5, 2, List.of()));
        assertThat(store.revision()).isEqualTo(5);
        assertThat(pairs(store, Range.of(KeyRange.ALL))).containsExactly("c=3");
        assertThat(pairs(store, Range.of(KeyRange.ALL).at(4))).containsExactly("a=1", "b=2", "c=3");
    }

    @Test
    void deleteReturnsPreviousPairsInKeyOrder() {
        puts(store, "b", "2");
        puts(store, "a", "1");
        DeleteResult result = applyDelete(store, new DeleteRange(KeyRange.ALL, true));
        assertThat(pairs(result.prevs())).containsExactly("a=1", "b=2");
    }

    @Test
    void deletingNothingDoesNotAdvanceRevision() {
        puts(store, "a", "1");
        assertThat(applyDelete(store, delete("b"))).isEqualTo(new DeleteResult(2, 0, List.of()));
        apply(store, delete("a"));
        assertThat(applyDelete(store, new DeleteRange(singleKey("a"), true)))
                .isEqualTo(new DeleteResult(3, 0, List.of()));
        assertThat(store.revision()).isEqualTo(3);
    }
}
