package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.apply;
import static io.jangada.kv.StoreFixtures.collectAllGarbage;
import static io.jangada.kv.StoreFixtures.delete;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Versions of a key share a record, and so do a lone change and its summary. */
final class SharedRecordsTest {

    private static final String LONG = "v".repeat(Records.INLINE_VALUE_BYTES_MAX);

    private static final long LEASE = 7;

    private ObservedEngine engine = new ObservedEngine();
    private Store store = Store.open(engine, 0);

    private void update(int times) {
        for (int i = 0; i < times; i++) {
            apply(store, put("key", LONG + i));
        }
    }

    @Test
    void anUpdateAddsLittleMoreThanItsChangeAndItsValue() {
        update(400);
        store.commit(new WriteBatch());

        assertThat(engine.keys(Table.CHANGES)).hasSize(400);
        assertThat(engine.keys(Table.VALUES)).hasSize(400);
        assertThat(engine.keys(Table.KEYS)).hasSizeBetween(50, 101);
    }

    @Test
    void keepsNoCompactedValue() {
        apply(store, put("key", "secret"));
        update(2);
        apply(store, new Compact(store.revision()));
        collectAllGarbage(store);
        store.commit(new WriteBatch());

        List<String> records = new ArrayList<>();
        for (Table table : Table.values()) {
            engine.scan(
                    table,
                    new byte[0],
                    null,
                    (_, record) -> records.add(new String(record, ISO_8859_1)));
        }
        assertThat(records).contains(LONG + 1).noneMatch(record -> record.contains("secret"));
    }

    @Test
    void undoesAnyNumberOfUncommittedVersions() {
        for (int committed = 1; committed < 10; committed++) {
            for (int lost = 1; lost < 20; lost++) {
                engine = new ObservedEngine();
                store = Store.open(engine, 0);
                update(committed);
                store.commit(new WriteBatch());
                SnapshotContents expected = SnapshotContents.of(store);
                int records = engine.keys(Table.KEYS).size();
                update(lost);
                assertThat(engine.keys(Table.CHANGES)).hasSize(committed + lost);

                store = Store.open(engine, 0);

                assertThat(SnapshotContents.of(store)).isEqualTo(expected);
                assertThat(engine.keys(Table.KEYS)).hasSize(records);
            }
        }
    }

    @Test
    void noticesEachMissingRecordOfOlderVersions() {
        for (int lost = 0; lost < 3; lost++) {
            engine = new ObservedEngine();
            store = Store.open(engine, 0);
            update(30);
            store.commit(new WriteBatch());
            engine.damage(Table.KEYS, engine.keys(Table.KEYS).get(lost), null);

            assertThatThrownBy(() -> SnapshotContents.of(store))
                    .isInstanceOf(EngineException.class)
                    .hasMessageContaining("a version before revision");
        }
    }

    /** Few keys get long histories, with some short values and deletes among them. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void answersAsFormat1DoesAtEveryRevision(int seed) {
        Random random = new Random(seed);
        Store format1 = Store.open(new ObservedEngine(), 0);
        apply(store, new LeaseGrant(LEASE, 10));
        apply(format1, new LeaseGrant(LEASE, 10));
        for (int step = 0; step < 300; step++) {
            String key = "k" + random.nextInt(2);
            Command command =
                    switch (random.nextInt(20)) {
                        case 0 -> delete(key);
                        case 1 -> put(key, "short" + step);
                        case 4 -> put(key, "");
                        case 5, 6 ->
                                new Put(
                                        Key.of(key),
                                        Value.of(LONG + step),
                                        LEASE,
                                        false,
                                        false,
                                        false);
                        case 2 -> txn(put(key, LONG + "first"), put(key, LONG + step));
                        case 3 -> new Compact(Math.max(1, store.revision() - random.nextInt(60)));
                        default -> put(key, LONG + step);
                    };
            for (Store each : List.of(store, format1)) {
                apply(each, command);
                each.commit(new WriteBatch());
                each.collectGarbage(step % 5);
            }
            if (step % 10 == 0) {
                assertThat(SnapshotContents.of(store)).isEqualTo(SnapshotContents.of(format1));
                assertThat(readEachRevision(store)).isEqualTo(readEachRevision(format1));
            }
        }
    }

    private static List<List<KeyValue>> readEachRevision(Store from) {
        List<List<KeyValue>> results = new ArrayList<>();
        for (long past = Math.max(1, from.compactRevision()); past <= from.revision(); past++) {
            for (KeyRange keyRange : List.of(KeyRange.ALL, StoreFixtures.singleKey("k0"))) {
                results.add(StoreFixtures.read(from, Range.of(keyRange).at(past)).kvs());
            }
        }
        return results;
    }
}
