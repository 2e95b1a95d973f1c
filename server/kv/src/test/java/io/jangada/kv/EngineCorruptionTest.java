package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.apply;
import static io.jangada.kv.StoreFixtures.collectAllGarbage;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.puts;
import static io.jangada.kv.StoreFixtures.read;
import static io.jangada.kv.StoreFixtures.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreSnapshot;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Arrays;
import java.util.function.Consumer;

/** A record that is missing or malformed is corruption, and is never taken for an absent key. */
final class EngineCorruptionTest {

    private static final String LARGE = "v".repeat(100);

    /** An engine with two keys, their older versions and a lease. */
    private ObservedEngine filledEngine() {
        ObservedEngine engine = new ObservedEngine();
        Store store = Store.open(engine, 0);
        apply(store, new LeaseGrant(7, 10));
        puts(store, "a", LARGE + 1, LARGE + 2, LARGE + 3);
        apply(store, txn(put("b", "1"), put("a", "4")));
        store.commit(new WriteBatch());
        return engine;
    }

    private static void assertCorrupt(ObservedEngine engine) {
        EngineException found =
                catchThrowableOfType(
                        EngineException.class, () -> SnapshotContents.of(Store.open(engine, 0)));
        assertThat(found).hasMessageStartingWith("the store is corrupt: ");
        assertThat(found.isCorruption()).isTrue();
    }

    private void forEachRecord(Table table, Consumer<byte[]> check) {
        assertThat(filledEngine().keys(table)).isNotEmpty().allSatisfy(check);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ORDERED_VALUES")
    void everyTruncatedOrExtendedRecordIsCorruption(Table table) {
        forEachRecord(
                table,
                key -> {
                    byte[] intact = requireNonNull(filledEngine().get(table, key));
                    for (int length : new int[] {0, intact.length - 1, intact.length + 1}) {
                        ObservedEngine engine = filledEngine();
                        engine.damage(table, key, Arrays.copyOf(intact, length));
                        assertCorrupt(engine);
                    }
                });
    }

    /** Only the engine's checksums protect a head, as a key without one simply does not exist. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ORDERED_VALUES")
    void everyMissingRecordButAHeadIsCorruption(Table table) {
        forEachRecord(
                table,
                key -> {
                    if (table != Table.KEYS || key[0] != 'k') {
                        ObservedEngine engine = filledEngine();
                        engine.damage(table, key, null);
                        assertCorrupt(engine);
                    }
                });
    }

    @Test
    void ownerLearnsOfCorruptionThatAReaderMet() {
        ObservedEngine engine = filledEngine();
        Store store = Store.open(engine, 0);
        engine.damage(Table.VALUES, Records.valueKey(1), null);
        assertThat(store.failure()).isNull();

        assertThatThrownBy(() -> store.range(read("a").at(2)))
                .hasMessage("the store is corrupt: a value of revision 2 is missing")
                .isSameAs(store.failure());
    }

    @Test
    void ownerLearnsOfAFailureOfTheEngine() {
        ObservedEngine engine = filledEngine();
        Store store = Store.open(engine, 0);
        engine.directory.corrupt("000009.sst");

        assertThat(store.failure()).hasMessageContaining("000009.sst");
    }

    @Test
    void readingASnapshotThatWasClosedAndCollectedIsNotCorruption() {
        Store store = Store.open(filledEngine(), 0);
        StoreSnapshot snapshot = store.snapshot();
        assertThat(snapshot.next()).isNotNull();
        snapshot.close();
        apply(store, new Compact(5));
        store.commit(new WriteBatch());
        collectAllGarbage(store);

        assertThatThrownBy(snapshot::next).isInstanceOf(IllegalStateException.class);
        assertThat(store.failure()).isNull();
    }

    @Test
    void laterFormatIsRefusedButIsNotCorruption() {
        ObservedEngine engine = filledEngine();
        engine.damage(Table.METADATA, Records.COMMIT_KEY, new byte[] {3});

        EngineException refused =
                catchThrowableOfType(EngineException.class, () -> Store.open(engine, 0));
        assertThat(refused).hasMessageContaining("has format version 3");
        assertThat(refused.isCorruption()).isFalse();
    }
}
