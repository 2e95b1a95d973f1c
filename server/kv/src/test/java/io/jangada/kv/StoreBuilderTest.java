package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreBuilder;
import io.jangada.kv.store.StoreSnapshotHeader;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** Tests that restoring rejects snapshot contents that no store could have produced. */
class StoreBuilderTest {

    private StoreBuilder start(long revision, long compacted) {
        return new StoreBuilder(new ObservedEngine(), 1 << 20).start(header(revision, compacted));
    }

    private static StoreSnapshotHeader header(long revision, long compacted) {
        return new StoreSnapshotHeader(revision, compacted, false, 0, 1, 0, Histories.NONE);
    }

    private void commitAndCollectGarbage(Store store) {

        StoreFixtures.collectAllGarbage(store);
    }

    private static KeyValue live(String key, long create, long mod, long version) {
        return new KeyValue(Key.of(key), create, mod, version, Value.of("v"), 0);
    }

    private static KeyValue deletion(String key, long mod) {
        return KeyValue.tombstone(Key.of(key), mod);
    }

    private Store assemble(long revision, long compacted, KeyValue... versions) {
        StoreBuilder builder = start(revision, compacted);
        for (KeyValue version : versions) {
            builder.add(version);
        }
        return builder.end();
    }

    private void assertRejected(String why, long revision, long compacted, KeyValue... versions) {
        assertThatThrownBy(() -> assemble(revision, compacted, versions))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    /** This happens when a large range is deleted and the store is compacted at that revision. */
    @Test
    void compactRevisionMaySpanSeveralChunks() {
        KeyValue[] deletions = new KeyValue[3000];
        for (int i = 0; i < deletions.length; i++) {
            deletions[i] = deletion("%04d".formatted(i), 5);
        }
        Store store = assemble(5, 5, deletions);
        Result _ = store.apply(Put.of(Key.of("a"), Value.of("v")), Long.MAX_VALUE);
        commitAndCollectGarbage(store);
        assertThat(store.compactRevision()).isEqualTo(5);
        assertThat(store.revision()).isEqualTo(6);
        Result _ = store.apply(new Compact(6), Long.MAX_VALUE);
        commitAndCollectGarbage(store);
        assertThat(RetainedVersions.versions(store)).hasSize(1);
    }

    @Test
    void rejectsInconsistentRevisions() {
        assertRejected("the revision must be at least 1", 0, -1);
        assertRejected("the compact revision must be", 1, -2);
        assertRejected("the compact revision must be", 1, 2);
        assertThat(assemble(1, 1).compactRevision()).isEqualTo(1);
    }

    @Test
    void rejectsVersionOutsideRevisionRange() {
        assertRejected("revision that is out of range", 2, -1, live("a", 1, 1, 1));
        assertRejected("revision that is out of range", 2, -1, live("a", 3, 3, 1));
    }

    @Test
    void rejectsKeysAndVersionsOutOfOrder() {
        assertRejected("keys are out of order", 3, -1, live("b", 2, 2, 1), live("a", 3, 3, 1));
        assertRejected(
                "versions of a key are out of order",
                3,
                -1,
                live("a", 3, 3, 1),
                live("a", 3, 2, 2));
    }

    @Test
    void allowsOneVersionPerKeyUpToCompactRevision() {
        assertRejected(
                "compaction would have removed", 3, 3, live("a", 2, 2, 1), live("a", 2, 3, 2));
        assertRejected("first version of a key", 3, 3, deletion("a", 2));
        assertThat(assemble(3, 3, deletion("a", 3)).revision()).isEqualTo(3);
        assertThat(assemble(3, 3, live("a", 2, 3, 5)).revision()).isEqualTo(3);
    }

    @Test
    void historyAfterCompactionMustStartWithCreation() {
        assertRejected("first version of a key", 2, -1, deletion("a", 2));
        assertRejected("first version of a key", 2, -1, live("a", 2, 2, 2));
        assertRejected("first version of a key", 2, 2, live("a", 1, 2, 2));
        assertRejected("first version of a key", 2, 2, live("a", 3, 2, 2));
        assertRejected("first version of a key", 3, 2, live("a", 2, 3, 1));
        assertThat(assemble(3, 3, live("a", 2, 3, 1)).keys()).isEqualTo(1);
        assertRejected("first version of a key", 2, 2, live("a", 2, 2, -1));
    }

    @Test
    void eachVersionMustFollowFromPrevious() {
        KeyValue first = live("a", 2, 2, 1);
        assertRejected("follow", 3, -1, first, live("a", 2, 3, 3));
        assertRejected("follow", 3, -1, first, live("a", 3, 3, 2));
        assertRejected("follow", 4, -1, first, deletion("a", 3), deletion("a", 4));
        assertRejected("follow", 4, -1, first, deletion("a", 3), live("a", 2, 4, 2));
        KeyValue odd = new KeyValue(Key.of("a"), 0, 3, 0, Value.of("v"), 0);
        assertRejected("follow", 3, -1, first, odd);
        assertRejected("first version of a key", 3, 3, odd);
    }

    @Test
    void everyRevisionAfterCompactionNeedsVersion() {
        assertRejected("has no version", 3, -1, live("a", 2, 2, 1));
        assertRejected("has no version", 3, -1, live("a", 3, 3, 1));
        assertRejected("has no version", 1L << 60, -1, live("a", 2, 2, 1));
        assertRejected("has no version", Long.MAX_VALUE, Long.MAX_VALUE);
        assertRejected("has no version", 4, 3, live("a", 2, 2, 1));
        assertThat(assemble(3, 2, live("a", 2, 2, 1), live("b", 3, 3, 1)).revision()).isEqualTo(3);
    }

    @Test
    void rejectsEventOrderThatDoesNotFitItsRevision() {
        assertOrderRejected("has 2 events, expected 3", 2, 1, 0);
        assertOrderRejected("has 4 events, expected 3", 2, 1, 0, 2, 3);
        assertOrderRejected("has 2 events, expected 0", 3, 1, 0);
        assertOrderRejected("has 2 events, expected 0", -1, 1, 0);
        assertOrderRejected("swaps two versions of one key", 2, 1, 0, 2);
    }

    /** A snapshot has them first, and there may be one for each revision. */
    @Test
    void ordersBeforeTheHeaderWaitInTheEngineAndLeaveNothingBehind() {
        ObservedEngine engine = new ObservedEngine();
        StoreBuilder builder = new StoreBuilder(engine, 1 << 16);
        List<EventOrder> orders =
                LongStream.range(2, 2_500)
                        .mapToObj(revision -> EventOrder.ofRanks(revision, List.of(1, 0)))
                        .toList();
        orders.forEach(builder::add);
        assertThat(metadataRecords(engine)).isGreaterThan(2_000);

        builder.start(header(2_499, -1));
        for (String key : List.of("a", "b")) {
            orders.forEach(
                    order -> builder.add(live(key, 2, order.revision(), order.revision() - 1)));
        }

        assertThat(SnapshotContents.of(builder.end()).orders()).isEqualTo(orders);
        assertThat(metadataRecords(engine))
                .as("those of the commit and the collector")
                .isEqualTo(2);
    }

    private static int metadataRecords(StorageEngine engine) {
        List<byte[]> keys = new ArrayList<>();
        engine.scan(Table.METADATA, new byte[0], null, (key, _) -> keys.add(key));
        return keys.size();
    }

    private void assertOrderRejected(String why, long revision, Integer... ranks) {
        StoreBuilder builder = start(2, -1);
        List.of(live("a", 2, 2, 1), live("a", 2, 2, 2), live("b", 2, 2, 1)).forEach(builder::add);
        builder.add(EventOrder.ofRanks(revision, List.of(ranks)));
        assertThatThrownBy(builder::end)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    @Test
    void rejectsInvalidOrMisplacedLeases() {
        Lease lease = new Lease(7, 1, 10, 10);
        assertLeasesRejected("has id 0", new Lease(0, 1, 10, 10));
        assertLeasesRejected("grant number", new Lease(7, 0, 10, 10));
        assertLeasesRejected("grant number", new Lease(7, 2, 10, 10));
        assertLeasesRejected("TTL", new Lease(7, 1, 0, 0));
        assertLeasesRejected("TTL", new Lease(7, 1, RequestValidator.TTL_MAX + 1, 0));
        assertLeasesRejected("remaining time", new Lease(7, 1, 10, 11));
        assertLeasesRejected("remaining time", new Lease(7, 1, 10, -1));
        assertLeasesRejected("leases are out of order", lease, lease);
        StoreBuilder builder = start(2, -1);
        builder.add(live("a", 2, 2, 1));
        assertThatThrownBy(() -> builder.add(lease)).hasMessageContaining("follows a key version");
    }

    private void assertLeasesRejected(String why, Lease... leases) {
        StoreBuilder builder = start(1, -1);
        assertThatThrownBy(() -> List.of(leases).forEach(builder::add))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    /**
     * Ending the lease would have deleted the key. An older version may name a lease that has
     * ended.
     */
    @Test
    void liveKeyNeedsExistingLease() {
        KeyValue leased = new KeyValue(Key.of("a"), 2, 2, 1, Value.of("v"), 7);
        assertRejected("does not exist", 2, -1, leased);
        assertRejected("does not exist", 3, -1, leased, live("b", 3, 3, 1));
        assertThat(assemble(3, -1, leased, live("a", 2, 3, 2)).leases()).isEmpty();
        assertThat(assemble(3, -1, leased, deletion("a", 3)).leases()).isEmpty();
    }

    /** A restore may have bumped the revision, so that the current one has no changes. */
    @Test
    void acceptsWritesAfterBumpedRevision() {
        for (Store store : List.of(assemble(9, 9), assemble(9, 9, live("a", 2, 2, 1)))) {
            long before = store.bytes();
            Put put = Put.of(Key.of("b"), Value.of("v"));
            store.apply(put, Long.MAX_VALUE);
            assertThat(store.revision()).isEqualTo(10);
            store.apply(put, Long.MAX_VALUE);
            store.apply(new Compact(11), Long.MAX_VALUE);
            assertThat(store.bytes() - before)
                    .isEqualTo(SizeAccounting.cost(Key.of("b"), Value.of("v")));
        }
        KeyValue next = live("b", 10, 10, 1);
        for (Store store :
                List.of(assemble(10, 9, next), assemble(10, 9, live("a", 2, 2, 1), next))) {
            Put put = Put.of(Key.of("b"), Value.of("v"));
            store.apply(put, Long.MAX_VALUE);
            assertThat(store.revision()).isEqualTo(11);
            long before = store.bytes();
            store.apply(new Compact(11), Long.MAX_VALUE);
            assertThat(before - store.bytes())
                    .isEqualTo(SizeAccounting.cost(Key.of("b"), Value.of("v")));
        }
    }
}
