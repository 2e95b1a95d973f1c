package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.QUOTA;
import static io.jangada.kv.StoreFixtures.apply;
import static io.jangada.kv.StoreFixtures.collectAllGarbage;
import static io.jangada.kv.StoreFixtures.delete;
import static io.jangada.kv.StoreFixtures.pairs;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.puts;
import static io.jangada.kv.StoreFixtures.read;
import static io.jangada.kv.StoreFixtures.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreBuilder;
import io.jangada.kv.store.StoreSnapshot;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Tests what a snapshot of the store contains, and how long it pins versions. */
class StoreSnapshotTest {

    private final Store store = Store.inMemory();

    static List<KeyValue> remainingVersions(StoreSnapshot snapshot) {
        List<KeyValue> versions = new ArrayList<>();
        KeyValue next = snapshot.next();
        while (next != null) {
            versions.add(next);
            next = snapshot.next();
        }
        return versions;
    }

    static List<KeyValue> versions(Store store) {
        try (StoreSnapshot snapshot = store.snapshot()) {
            return remainingVersions(snapshot);
        }
    }

    static Store copyOf(Store store) {
        try (StoreSnapshot snapshot = store.snapshot()) {
            StoreBuilder builder = StoreFixtures.builderOf(snapshot);
            remainingVersions(snapshot).forEach(builder::add);
            return builder.end();
        }
    }

    @Test
    void emptyStoreHasEmptySnapshot() {
        assertThat(versions(store)).isEmpty();
        assertThat(copyOf(store).revision()).isEqualTo(1);
        assertThat(copyOf(store).compactRevision()).isEqualTo(-1);
        assertThat(apply(copyOf(store), put("a", "1"))).isEqualTo(new Result.PutResult(2, null));
    }

    @Test
    void ordersVersionsByKeyThenRevision() {
        puts(store, "b", "1", "2");
        puts(store, "a", "1");
        apply(store, delete("b"));
        assertThat(pairs(versions(store))).containsExactly("a=1", "b=1", "b=2", "b=");
    }

    @Test
    void omitsCompactedVersionsEvenBeforeGarbageCollection() {
        puts(store, "a", "1", "2");
        apply(store, delete("a"));
        puts(store, "b", "1", "2");
        apply(store, delete("b"));
        apply(store, new Compact(7));
        assertThat(RetainedVersions.versions(store)).hasSize(6);
        assertThat(versions(store)).containsExactly(KeyValue.tombstone(Key.of("b"), 7));
        collectAllGarbage(store);
        assertThat(versions(store)).containsExactly(KeyValue.tombstone(Key.of("b"), 7));
    }

    @Test
    void isUnaffectedByLaterWritesAndCompaction() {
        puts(store, "a", "1", "2", "3");
        apply(store, new Compact(3));
        try (StoreSnapshot snapshot = store.snapshot()) {
            puts(store, "0", "9");
            puts(store, "a", "4");
            apply(store, delete("a"));
            puts(store, "b", "1");
            apply(store, new Compact(8));
            collectAllGarbage(store);
            assertThat(pairs(remainingVersions(snapshot))).containsExactly("a=2", "a=3");
            assertThat(snapshot.revision()).isEqualTo(4);
            assertThat(snapshot.compactRevision()).isEqualTo(3);
        }
        collectAllGarbage(store);
        assertThat(pairs(RetainedVersions.versions(store))).containsExactly("0=9", "b=1");
    }

    @Test
    void closingEarlyReleasesVersions() {
        puts(store, "a", "1", "2");
        StoreSnapshot snapshot = store.snapshot();
        snapshot.next();
        snapshot.close();
        snapshot.close();
        apply(store, new Compact(3));
        collectAllGarbage(store);
        assertThat(pairs(RetainedVersions.versions(store))).containsExactly("a=2");
    }

    @Test
    void restorePreservesQuotaAlarm() {
        long quota = 1000;
        store.apply(put("a", "1"), quota);
        store.apply(put("a", "1".repeat(700)), quota);
        assertThat(store.isFull()).isTrue();
        Store copy = copyOf(store);
        assertThat(copy.isFull()).isTrue();
        assertThat(copy.apply(put("b", "1"), 300)).isEqualTo(Refusal.NO_SPACE);
    }

    @Test
    void restoredStoreHasNoGarbage() {
        puts(store, "a", "1", "2", "3");
        puts(store, "b", "1");
        apply(store, new Compact(4));
        Store copy = copyOf(store);
        assertThat(copy.collectGarbage(0)).isFalse();
        apply(copy, new Compact(5));
        assertThat(copy.collectGarbage(2)).isFalse();
    }

    @Test
    void restoredTombstoneIsRemovedByNextCompaction() {
        puts(store, "a", "1");
        apply(store, delete("a"));
        apply(store, new Compact(3));
        Store copy = copyOf(store);
        puts(copy, "b", "1");
        apply(copy, new Compact(4));
        collectAllGarbage(copy);
        assertThat(pairs(RetainedVersions.versions(copy))).containsExactly("b=1");
        assertThat(copy.bytes()).isEqualTo(RetainedVersions.bytes(copy));
    }

    @Test
    void restorePreservesCompactRevision() {
        puts(store, "a", "1", "2", "3");
        apply(store, new Compact(3));
        Store copy = copyOf(store);
        assertThat(copy.pin(2)).isNull();
        assertThat(copy.range(read("a").at(2))).isEqualTo(Refusal.COMPACTED);
        assertThat(StoreFixtures.pairs(copy, read("a").at(3))).containsExactly("a=2");
    }

    /** Validation rejects such a transaction, but the store must execute one that is in the log. */
    @Test
    void restoresRevisionThatWroteOneKeyTwice() {
        puts(store, "a", "1");
        apply(store, txn(delete("a"), put("a", "2"), put("a", "3")));
        apply(store, txn(put("b", "1"), delete("b"), put("b", "2"), delete("b")));
        for (int at = 2; at <= 4; at++) {
            apply(store, new Compact(at));
            Store copy = copyOf(store);
            assertThat(copy.bytes()).isEqualTo(store.bytes());
            assertThat(versions(copy)).isEqualTo(versions(store));
            collectAllGarbage(store);
            assertThat(versions(copy)).isEqualTo(versions(store));
            long kept =
                    versions(copy).stream()
                            .mapToLong(kv -> kv.key().size() + kv.value().size() + 256)
                            .sum();
            assertThat(store.bytes()).isEqualTo(kept);
        }
    }

    /** Revision r puts r under key r mod 8, and deletes key r + 4 mod 8. */
    @Test
    void snapshotsAreConsistentUnderConcurrentWrites() throws Exception {
        try (ExecutorService walkers = Executors.newThreadPerTaskExecutor(Thread::new)) {
            List<Future<Long>> walks = new ArrayList<>();
            for (long revision = 2; revision <= 20_000; revision++) {
                KeyRange other = KeyRange.of(key(revision + 4));
                Put put = Put.of(key(revision), Value.of("" + revision));
                store.apply(txn(put, DeleteRange.of(other)), QUOTA);
                if (revision % 50 == 0) {
                    store.apply(new Compact(revision - 20), QUOTA);
                }
                if (revision % 500 == 30) {
                    StoreSnapshot snapshot = store.snapshot();
                    walks.add(walkers.submit(() -> walk(snapshot)));
                }
                store.collectGarbage(7);
            }
            for (int i = 0; i < walks.size(); i++) {
                assertThat(walks.get(i).get()).isEqualTo(i * 500L + 30);
            }
        }
        collectAllGarbage(store);
        assertThat(RetainedVersions.bytes(store)).isEqualTo(store.bytes());
    }

    private static Key key(long revision) {
        return Key.of("k" + revision % 8);
    }

    private static long walk(StoreSnapshot snapshot) {
        StoreBuilder builder = StoreFixtures.builderOf(snapshot);
        try (snapshot) {
            remainingVersions(snapshot).forEach(builder::add);
        }
        Store copy = builder.end();
        for (long at = Math.max(1, copy.compactRevision()); at <= copy.revision(); at++) {
            List<String> values =
                    StoreFixtures.read(copy, Range.of(KeyRange.ALL).at(at)).kvs().stream()
                            .map(kv -> kv.value().toString())
                            .sorted()
                            .toList();
            List<String> expected = new ArrayList<>();
            for (long made = Math.max(2, at - 3); made <= at; made++) {
                expected.add("" + made);
            }
            assertThat(values).containsExactlyInAnyOrderElementsOf(expected);
        }
        return copy.revision();
    }
}
