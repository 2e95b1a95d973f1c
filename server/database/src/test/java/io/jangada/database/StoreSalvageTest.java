package io.jangada.database;

import static io.jangada.database.RandomLog.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.ResultBudget;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A database derives a damaged store again where its intact records allow that. */
final class StoreSalvageTest {
    private MemoryEngineDirectory directory = new MemoryEngineDirectory();
    private long usableBytes = Long.MAX_VALUE;
    private DurableDatabase database = open();

    private DurableDatabase open() {
        DurableDatabase opened = new DurableDatabase(directory, 0, () -> usableBytes, 1024);
        Position _ = opened.open();
        return opened;
    }

    private void apply(Command command) {
        database.clusterVersionRaised(2);
        long index = database.position().index() + 1;
        database.applyWithoutResult(index, Commands.encode(command, Long.MAX_VALUE));
        database.commit(new Position(index, 1));
    }

    private void put(String key) {
        apply(Put.of(Key.of(key), Value.of(key.repeat(100))));
    }

    private Result get(String key) {
        return database.store().range(Range.of(KeyRange.of(Key.of(key))));
    }

    private void corrupt(Table table, int number) {
        database.store().writeCommits();
        assertThat(directory.corruptRecord(table, number)).isTrue();
        assertThatThrownBy(Objects.requireNonNull(database.store().engine())::verify)
                .isInstanceOf(EngineException.class);
    }

    /** Marks the store's commit record as that of format 1, so that a migration begins. */
    private void reopenInFormat1() {
        database.flush();
        StorageEngine engine = Objects.requireNonNull(database.store().engine());
        byte[] key = {0, 'c'};
        byte[] commit = Objects.requireNonNull(engine.get(Table.METADATA, key)).clone();
        commit[0] = 1;
        WriteBatch batch = new WriteBatch();
        batch.put(Table.METADATA, key, commit);
        engine.write(batch);
        engine.flush().join();
        database = open();
        assertThat(database.store().isMigrating()).isTrue();
    }

    private void maintain() {
        while (database.maintain()) {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void derivesAnyRecordOfTheKeysWhileCommandsContinue(boolean inBackground) {
        for (int seed = 0; seed < 60; seed++) {
            directory = new MemoryEngineDirectory();
            database = open();
            RandomLog log = new RandomLog(seed, 3);
            for (int index = 10; index <= 200; index += 10) {
                log.apply(database, index);
            }
            if (seed % 2 == 0) {
                reopenInFormat1();
                boolean _ =
                        database.maintain(); // The damage is met in the middle of the migration.
            }
            corrupt(Table.KEYS, 7 * seed);
            for (int index = 205; index <= 400; index += 5) {
                log.apply(database, index);
                boolean _ = inBackground && database.maintain();
            }
            maintain();

            assertThat(database.store().failure()).as("seed %d", seed).isNull();
            database.flush();
            database = open();
            assertThat(bytes(database.snapshot())).as("seed %d", seed).isEqualTo(log.stateAt(400));
            assertThat(database.savedResult(100)).isEqualTo(RandomLog.result(100));
        }
    }

    @Test
    void maintenanceEndsAMigration() {
        List.of("a", "b").forEach(this::put);
        reopenInFormat1();
        maintain();
        assertThat(database.store().isMigrating()).isFalse();
    }

    @Test
    void servesTheOtherKeysUntilACompactionDiscardsTheDamagedValue() {
        List.of("a", "b").forEach(this::put);
        Result intact = get("b");
        corrupt(Table.VALUES, 0);
        maintain();

        assertThat(database.damage()).startsWith("the store is corrupt: ");
        assertThatThrownBy(() -> get("a")).matches(database::isCausedByDamage);
        assertThat(get("b")).isEqualTo(intact);

        put("a");
        apply(new Compact(4));
        maintain();
        assertThat(database.damage()).isNull();
        assertThat(database.store().failure()).isNull();
    }

    @Test
    void compactsPastAnyDamagedChange() {
        for (int record = 0; record < 6; record++) {
            directory = new MemoryEngineDirectory();
            database = open();
            List.of("a", "a", "b", "c").forEach(this::put);
            Result intact = get("a");
            corrupt(Table.CHANGES, record);
            apply(new Compact(4));
            maintain();
            apply(new Compact(5));
            maintain();

            assertThat(database.store().failure()).as("record %d", record).isNull();
            assertThat(get("a")).isEqualTo(intact);
        }
    }

    @Test
    void repeatsARevocationThatFailedHalfway() {
        apply(new LeaseGrant(7, 60));
        for (String key : List.of("a", "b", "c")) {
            apply(new Put(Key.of(key), Value.EMPTY, 7, false, false, false));
        }
        corrupt(Table.KEYS, 1);

        apply(new LeaseRevoke(7, 0));
        assertThat(database.store().keys()).isZero();
        assertThat(database.store().revision()).isEqualTo(5);
    }

    @Test
    void failsACommandThatNeedsTheDamagedValue() {
        put("a");
        corrupt(Table.VALUES, 0);

        assertThatThrownBy(() -> apply(new Put(Key.of("a"), Value.EMPTY, 0, false, true, false)))
                .matches(database::isCausedByDamage);
        assertThat(database.store().revision()).isEqualTo(2);
    }

    @Test
    void appliesACommandWhoseResultAloneNeedsTheDamagedValue() {
        KeyRange damaged = KeyRange.of(Key.of("a"));
        for (Operation operation :
                List.<Operation>of(
                        new Put(Key.of("a"), Value.EMPTY, 0, true, false, false),
                        new DeleteRange(damaged, true),
                        Range.of(damaged))) {
            directory = new MemoryEngineDirectory();
            database = open();
            put("a");
            corrupt(Table.VALUES, 0);
            Txn txn =
                    new Txn(
                            List.of(),
                            List.of(operation, Put.of(Key.of("b"), Value.EMPTY)),
                            List.of());
            ResultBudget budget = ResultBudget.unlimited().exceedOnCorruption();

            Result _ = database.apply(2, Commands.encode(txn, Long.MAX_VALUE), budget);

            assertThat(budget.isExceeded()).as("%s", operation).isTrue();
            assertThat(database.store().revision()).isEqualTo(3);
            assertThat(database.store().keys()).isEqualTo(operation instanceof DeleteRange ? 1 : 2);
        }
    }

    @Test
    void waitsForDiskSpace() {
        put("a");
        corrupt(Table.KEYS, 0);
        usableBytes = 0;
        maintain();
        assertThat(database.damage()).isNotNull();

        usableBytes = Long.MAX_VALUE;
        for (int call = 0; call < 20; call++) {
            maintain();
        }
        assertThat(database.store().failure()).isNull();
    }

    @Test
    void dropsTheCopyRatherThanQueueCommandsWithoutLimit() {
        put("a");
        corrupt(Table.KEYS, 0);
        assertThat(database.maintain()).isTrue();
        for (int i = 0; i < 4; i++) {
            assertThat(database.damage()).isNull();
            apply(Put.of(Key.of("b"), Value.of("v".repeat(1 << 20))));
        }
        assertThat(database.damage()).isNotNull();
    }

    /** Every patch arrives twice. */
    private void patchFrom(StoreSalvageTest peer) {
        for (maintain(); database.patcher().request() != null; maintain()) {
            Bytes patch = peer.database.patcher().read(database.patcher().request());
            if (patch == null) {
                return;
            }
            assertThat(patch.size()).isLessThan(1 << 20);
            database.patcher().apply(patch);
            database.patcher().apply(patch);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 250_000})
    void twoDamagedStoresSupplyEachOthersValues(int numbers) {
        StoreSalvageTest peer = new StoreSalvageTest();
        String text =
                IntStream.range(0, numbers)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining());
        for (int i = 0; i < 8; i++) {
            Put put = Put.of(Key.of("k" + i / 6), Value.of(i + text));
            apply(put);
            peer.apply(put);
        }
        var intact = bytes(database.snapshot());
        for (int i = 0; i < 8; i += 2) {
            corrupt(Table.VALUES, i);
            peer.corrupt(Table.VALUES, i + 1);
        }

        patchFrom(peer);
        peer.patchFrom(this);

        for (DurableDatabase each : List.of(database, peer.database)) {
            assertThat(each.store().failure()).isNull();
            assertThat(bytes(each.snapshot())).isEqualTo(intact);
        }
    }

    @Test
    void peerSuppliesOnlyTheRequestedVersion() {
        StoreSalvageTest peer = new StoreSalvageTest();
        List.of("a", "a").forEach(this::put);
        corrupt(Table.VALUES, 1);
        maintain();
        Bytes request = Objects.requireNonNull(database.patcher().request());

        peer.put("a");
        assertThat(peer.database.patcher().read(request)).as("behind").isNull();
        List.of("a", "b").forEach(peer::put);
        peer.apply(new Compact(4));
        assertThat(peer.database.patcher().read(request)).as("still current").isNotNull();
        for (int size = 0; size < request.size(); size++) {
            assertThat(peer.database.patcher().read(Bytes.copyOf(request.buffer().slice(0, size))))
                    .isNull();
        }
        peer.put("a");
        peer.apply(new Compact(5));
        assertThat(peer.database.patcher().read(request)).as("compacted").isNull();
    }

    @Test
    void needsMaintenanceOnceAReaderFindsCorruption() {
        put("a");
        maintain();
        assertThat(database.needsMaintenance()).isFalse();

        corrupt(Table.VALUES, 0);
        assertThat(database.needsMaintenance()).isTrue();
    }
}
