package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.collectAllGarbage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreBuilder;
import io.jangada.kv.store.StoreSnapshot;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Compares a store restored from a snapshot, which was read while commands continued, with a twin
 * that stopped at the snapshot. Both then get the same commands and must behave identically.
 */
@Tag("long")
class StoreSnapshotModelTest {

    private static final int SEEDS = 100;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void restoredStoreBehavesLikeTwin(int block) {
        for (int seed = block * SEEDS; seed < (block + 1) * SEEDS; seed++) {
            new Scenario(seed).run();
        }
    }

    /** A store, its twin and its restored copy for one seed. */
    private static final class Scenario {

        private final int seed;
        private final Random random;
        private final RandomRequests requests;
        private final Store store = Store.inMemory();
        private final Store twin = Store.inMemory();

        Scenario(int seed) {
            this.seed = seed;
            this.random = new Random(seed);
            this.requests = new RandomRequests(random);
        }

        void run() {
            boolean twinCollectsGarbage = random.nextBoolean();
            for (int i = random.nextInt(120); i > 0; i--) {
                applyToBoth(store, twin);
                store.collectGarbage(random.nextInt(4));
                twin.collectGarbage(twinCollectsGarbage ? 100 : 0);
            }
            Store copy = restoreWhileCommandsContinue();
            assertSame(copy, twin);
            requests.around(twin.revision());
            for (int i = 0; i < 60; i++) {
                applyToBoth(copy, twin);
                assertSame(copy, twin);
                copy.collectGarbage(random.nextInt(4));
                twin.collectGarbage(random.nextInt(4));
            }
            collectAllGarbage(copy);
            collectAllGarbage(twin);
            assertSame(
                    RetainedVersions.versions(copy),
                    RetainedVersions.versions(twin),
                    "versions in memory");
            collectAllGarbage(store);
            assertSame(RetainedVersions.bytes(store), store.bytes(), "nothing stays pinned");
        }

        private void applyToBoth(Store one, Store other) {
            Command command = requests.command();
            long quotaBytes =
                    random.nextInt(3) > 0 ? StoreFixtures.QUOTA : 2_000 + random.nextInt(6_000);
            assertSame(one.apply(command, quotaBytes), other.apply(command, quotaBytes), command);
            requests.around(one.revision());
        }

        private Store restoreWhileCommandsContinue() {
            try (StoreSnapshot snapshot = store.snapshot();
                    StoreSnapshot same = twin.snapshot()) {
                assertSame(snapshot.header().full(), same.header().full(), "full");
                assertSame(snapshot.leases(), same.leases(), "leases");
                assertSame(
                        snapshot.header().leaseKeeper(),
                        same.header().leaseKeeper(),
                        "lease keeper");
                List<KeyValue> versions = new ArrayList<>();
                KeyValue next = snapshot.next();
                while (next != null) {
                    versions.add(next);
                    for (int i = random.nextInt(3); i > 0; i--) {
                        store.apply(requests.command(), StoreFixtures.QUOTA);
                        requests.around(store.revision());
                        store.collectGarbage(random.nextInt(8));
                    }
                    next = snapshot.next();
                }
                assertSame(versions, StoreSnapshotTest.remainingVersions(same), "snapshot");
                StoreBuilder builder = StoreFixtures.builderOf(snapshot);
                snapshot.leases().forEach(builder::add);
                versions.forEach(builder::add);
                return builder.end();
            }
        }

        private void assertSame(Store copy, Store other) {
            assertSame(copy.revision(), other.revision(), "revision");
            assertSame(copy.compactRevision(), other.compactRevision(), "compacted");
            assertSame(copy.bytes(), other.bytes(), "bytes");
            assertSame(copy.isFull(), other.isFull(), "full");
            assertSame(copy.leases(), other.leases(), "leases");
            for (Lease lease : other.leases()) {
                assertSame(copy.leasedKeys(lease.id()), other.leasedKeys(lease.id()), lease);
            }
            for (long at = other.compactRevision() - 1; at <= other.revision() + 1; at++) {
                Range all = Range.of(KeyRange.ALL).at(at);
                assertSame(copy.range(all), other.range(all), all);
            }
            assertSame(
                    StoreSnapshotTest.versions(copy),
                    StoreSnapshotTest.versions(other),
                    "snapshot of the copy");
        }

        private void assertSame(Object actual, Object expected, Object what) {
            assertThat(actual).as("seed %d: %s", seed, what).isEqualTo(expected);
        }
    }
}
