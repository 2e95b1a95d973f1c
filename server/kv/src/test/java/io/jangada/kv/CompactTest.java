package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.apply;
import static io.jangada.kv.StoreFixtures.collectAllGarbage;
import static io.jangada.kv.StoreFixtures.delete;
import static io.jangada.kv.StoreFixtures.pairs;
import static io.jangada.kv.StoreFixtures.puts;
import static io.jangada.kv.StoreFixtures.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Result.CompactResult;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.Pin;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests compaction, garbage collection, and the pins that hold it back. */
class CompactTest {

    private final Store store = Store.inMemory();

    @Test
    void emptyStoreCanBeCompactedAtZero() {
        assertThat(apply(store, new Compact(-1))).isEqualTo(Refusal.COMPACTED);
        assertThat(apply(store, new Compact(0))).isEqualTo(new CompactResult(1));
        assertThat(apply(store, new Compact(0))).isEqualTo(Refusal.COMPACTED);
        assertThat(store.compactRevision()).isZero();
    }

    @Test
    void compactsOnlyBetweenLastCompactionAndCurrentRevision() {
        puts(store, "a", "1", "2", "3");
        assertThat(apply(store, new Compact(5))).isEqualTo(Refusal.FUTURE_REVISION);
        assertThat(apply(store, new Compact(3))).isEqualTo(new CompactResult(4));
        assertThat(apply(store, new Compact(3))).isEqualTo(Refusal.COMPACTED);
        assertThat(apply(store, new Compact(2))).isEqualTo(Refusal.COMPACTED);
        assertThat(apply(store, new Compact(4))).isEqualTo(new CompactResult(4));
        assertThat(store.revision()).isEqualTo(4);
    }

    @Test
    void keepsNewestVersionAtOrBelowCompactRevision() {
        puts(store, "a", "1", "2", "3");
        apply(store, new Compact(3));
        collectAllGarbage(store);
        assertThat(pairs(RetainedVersions.versions(store))).containsExactly("a=2", "a=3");
        assertThat(pairs(store, read("a").at(3))).containsExactly("a=2");
    }

    @Test
    void keepsVersionThroughCompactionsUntilReplaced() {
        puts(store, "a", "1");
        puts(store, "b", "1", "2");
        apply(store, new Compact(4));
        collectAllGarbage(store);
        puts(store, "b", "3");
        apply(store, new Compact(5));
        collectAllGarbage(store);
        assertThat(pairs(RetainedVersions.versions(store))).containsExactly("a=1", "b=3");
        puts(store, "a", "2");
        apply(store, new Compact(6));
        collectAllGarbage(store);
        assertThat(pairs(RetainedVersions.versions(store))).containsExactly("a=2", "b=3");
    }

    @Test
    void removesKeyOnceCompactionPassesItsTombstone() {
        puts(store, "a", "1");
        apply(store, delete("a"));
        puts(store, "b", "1");
        apply(store, new Compact(4));
        collectAllGarbage(store);
        assertThat(pairs(RetainedVersions.versions(store))).containsExactly("b=1");
    }

    @Test
    void keepsTombstoneAtCompactRevisionUntilNextCompaction() {
        puts(store, "a", "1");
        apply(store, delete("a"));
        puts(store, "b", "1");
        apply(store, new Compact(3));
        collectAllGarbage(store);
        assertThat(RetainedVersions.versions(store)).contains(KeyValue.tombstone(Key.of("a"), 3));
        assertThat(pairs(RetainedVersions.versions(store))).doesNotContain("a=1");
        apply(store, new Compact(4));
        collectAllGarbage(store);
        assertThat(pairs(RetainedVersions.versions(store))).containsExactly("b=1");
    }

    @Test
    void recreatedKeyKeepsOnlyNewVersion() {
        puts(store, "a", "1");
        apply(store, delete("a"));
        puts(store, "a", "2");
        apply(store, new Compact(3));
        collectAllGarbage(store);
        apply(store, new Compact(4));
        collectAllGarbage(store);
        assertThat(pairs(RetainedVersions.versions(store))).containsExactly("a=2");
    }

    @Test
    void collectsGarbageInBoundedSteps() {
        puts(store, "a", "1", "2", "3", "4", "5");
        puts(store, "b", "1", "2", "3", "4", "5");
        apply(store, new Compact(11));
        store.commit(new WriteBatch());
        int calls = 1;
        while (store.collectGarbage(1)) {
            calls++;
        }
        assertThat(calls).isEqualTo(10);
        assertThat(RetainedVersions.versions(store)).hasSize(2);
        assertThat(store.collectGarbage(1)).isFalse();
    }

    @Test
    void compactionTakesEffectBeforeGarbageCollection() {
        puts(store, "a", "1", "2");
        apply(store, new Compact(3));
        assertThat(store.range(read("a").at(2))).isEqualTo(Refusal.COMPACTED);
        assertThat(store.bytes()).isEqualTo(256 + 2);
        assertThat(RetainedVersions.versions(store)).hasSize(2);
    }

    @Test
    void pinKeepsItsRevisionReadable() {
        puts(store, "a", "1", "2", "3");
        try (Pin pin = requireNonNull(store.pin(3))) {
            apply(store, new Compact(4));
            collectAllGarbage(store);
            assertThat(pairs(RetainedVersions.versions(store))).containsExactly("a=2", "a=3");
            assertThat(pairs(pin.range(read("a")).kvs())).containsExactly("a=2");
            assertThat(pin.range(read("a")).revision()).isEqualTo(3);
            assertThat(store.range(read("a").at(3))).isEqualTo(Refusal.COMPACTED);
        }
        collectAllGarbage(store);
        assertThat(pairs(RetainedVersions.versions(store))).containsExactly("a=3");
    }

    @Test
    void oldestPinLimitsGarbageCollection() {
        puts(store, "a", "1", "2", "3", "4");
        Pin older = requireNonNull(store.pin(2));
        Pin same = requireNonNull(store.pin(2));
        Pin newer = requireNonNull(store.pin(4));
        apply(store, new Compact(5));
        for (Pin pin : List.of(older, same)) {
            collectAllGarbage(store);
            assertThat(RetainedVersions.versions(store)).hasSize(4);
            pin.close();
        }
        collectAllGarbage(store);
        assertThat(pairs(RetainedVersions.versions(store))).containsExactly("a=3", "a=4");
        newer.close();
        collectAllGarbage(store);
        assertThat(pairs(RetainedVersions.versions(store))).containsExactly("a=4");
    }

    @Test
    void closingPinTwiceReleasesItOnce() {
        puts(store, "a", "1", "2");
        Pin other = requireNonNull(store.pin(2));
        Pin pin = requireNonNull(store.pin(2));
        pin.close();
        pin.close();
        assertThatThrownBy(() -> pin.range(read("a"))).isInstanceOf(IllegalStateException.class);
        apply(store, new Compact(3));
        collectAllGarbage(store);
        assertThat(pairs(other.range(read("a")).kvs())).containsExactly("a=1");
        other.close();
    }

    @Test
    void onlyReadableRevisionsCanBePinned() {
        puts(store, "a", "1", "2");
        assertThat(store.pin(4)).isNull();
        assertThat(store.pin(0)).isNull();
        apply(store, new Compact(3));
        assertThat(store.pin(2)).isNull();
        requireNonNull(store.pin(3)).close();
    }
}
