package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.QUOTA;
import static io.jangada.kv.StoreFixtures.collectAllGarbage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.store.Pin;
import io.jangada.kv.store.Store;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Compares the store with {@link ReferenceStore} over random commands, reads, pins and garbage
 * collection.
 */
class StoreModelTest {

    private static final int SEEDS = 60;
    private static final int COMMANDS = 200;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void storeMatchesReferenceModel(int block) {
        for (int seed = block * SEEDS; seed < (block + 1) * SEEDS; seed++) {
            new Scenario(seed).run(COMMANDS);
        }
    }

    /** One store and its reference model for one seed. */
    private static final class Scenario {

        private final int seed;
        private final Random random;
        private final RandomRequests requests;
        private final Store store = Store.inMemory();
        private final ReferenceStore reference = new ReferenceStore();
        private final List<Pin> pins = new ArrayList<>();

        Scenario(int seed) {
            this.seed = seed;
            this.random = new Random(seed);
            this.requests = new RandomRequests(random);
        }

        void run(int commands) {
            for (int i = 0; i < commands; i++) {
                step();
            }
            pins.forEach(Pin::close);
            collectAllGarbage(store);
            assertThat(RetainedVersions.bytes(store))
                    .as("seed %d", seed)
                    .isEqualTo(reference.bytes());
        }

        private void step() {
            Command command = requests.command();
            assertSame(store.apply(command, QUOTA), reference.apply(command), command);
            assertSame(store.revision(), reference.revision(), command);
            assertSame(store.compactRevision(), reference.compactRevision(), command);
            assertSame(store.bytes(), reference.bytes(), command);
            assertSame(store.leases(), reference.leases(), command);
            Range all = Range.of(KeyRange.ALL);
            assertSame(store.keys(), reference.rangeAt(all, reference.revision()).count(), command);
            for (Lease lease : reference.leases()) {
                assertSame(store.lease(lease.id()), lease, command);
                assertSame(store.leasedKeys(lease.id()), reference.leased(lease.id()), command);
            }
            requests.around(reference.revision());
            Range range = requests.range();
            assertSame(store.range(range), reference.range(range), range);
            Txn txn = requests.readOnlyTxn();
            assertSame(store.txn(txn), reference.apply(txn), txn);
            store.collectGarbage(random.nextInt(4));
            pin();
        }

        private void pin() {
            if (random.nextInt(6) == 0) {
                pins.add(store.pin());
            }
            if (random.nextInt(6) == 0 && !pins.isEmpty()) {
                pins.remove(random.nextInt(pins.size())).close();
            }
            for (Pin pin : pins) {
                Range range = requests.range();
                assertSame(
                        pin.range(range).kvs(),
                        reference.rangeAt(range, pin.revision()).kvs(),
                        "pin " + pin.revision() + " " + range);
            }
        }

        private void assertSame(@Nullable Object actual, Object expected, Object what) {
            assertThat(actual).as("seed %d: %s", seed, what).isEqualTo(expected);
        }
    }
}
