package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.database.Commands;
import io.jangada.database.DurableDatabase;
import io.jangada.database.consistency.CheckPolicy;
import io.jangada.database.consistency.ConsistencyChecker;
import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.Key;
import io.jangada.kv.Put;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.watch.Watches;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.rocksdb.RocksDbDirectory;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

final class ServerStateMachineTest {
    private static final CheckPolicy CHECK_AT_START =
            new CheckPolicy(Duration.ZERO, Duration.ZERO, true, Duration.ofSeconds(1), 1);

    @TempDir private Path folder;
    private int reportedBatches;

    private DurableDatabase openDatabase() {
        DurableDatabase database =
                new DurableDatabase(RocksDbDirectory.of(folder, 32 << 20), 1 << 20);
        Position _ = database.open();
        return database;
    }

    private ServerStateMachine machine(
            DurableDatabase database,
            long alarmIndex,
            ServerStateMachine.ApplyListener... listeners) {
        return new ServerStateMachine(
                database,
                new WriteBudgets(() -> 64 << 20),
                new MemberAttributes(Map.of()),
                new AuthTokens(database::auth, null, Duration.ofMinutes(1)),
                new ServerCounters(),
                new ConsistencyChecker(new ServerId(1), CHECK_AT_START, alarmIndex, 0),
                () -> {},
                () -> reportedBatches++,
                List.of(listeners));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "7, false"})
    void capturesASnapshotForAFollowerOnlyWithoutTheAlarm(long alarmIndex, boolean captures) {
        try (DurableDatabase database = openDatabase();
                Image snapshot = machine(database, alarmIndex).snapshotForFollower()) {
            assertThat(snapshot != null).isEqualTo(captures);
        }
    }

    private record Heard(boolean recordsEveryCommand, List<String> calls)
            implements ServerStateMachine.ApplyListener {
        @Override
        public void commandApplied(long index, Bytes command, Result result) {
            calls.add("command " + index);
        }

        @Override
        public void batchApplied(long index) {
            calls.add("batch " + index);
        }
    }

    @Test
    void tellsOnlyRecordersOfBatchesThatHaveNothingButPuts() {
        Heard listener = new Heard(false, new ArrayList<>());
        Heard recorder = new Heard(true, new ArrayList<>());
        Bytes put = Commands.encode(Put.of(Key.of("k"), Value.EMPTY), Long.MAX_VALUE);
        try (DurableDatabase database = openDatabase()) {
            ServerStateMachine machine = machine(database, 0, listener, recorder);
            machine.applied(1);
            machine.applyWithoutResult(2, put);
            machine.applied(2);
            machine.applyWithoutResult(4, put); // after an entry of the node
            machine.applied(4);
            machine.applyWithoutResult(5, put); // before one
            machine.applied(6);
            machine.applyWithoutResult(7, Commands.encode(new Compact(2), Long.MAX_VALUE));
            machine.applyWithoutResult(8, put);
            machine.applied(8);
        }

        assertThat(listener.calls)
                .containsExactly("batch 1", "batch 4", "batch 6", "command 7", "batch 8");
        assertThat(recorder.calls)
                .containsAll(listener.calls)
                .contains("command 2", "batch 2")
                .hasSize(10);
    }

    @ParameterizedTest
    @CsvSource({"1000, false", "1000, true", "9223372036854775807, true"})
    void putReturnsThePreviousVersionIfItAsks(long quotaBytes, boolean asks) {
        Put put = new Put(Key.of("k"), Value.of("v"), 0, asks, false, false);
        Bytes command = Commands.encode(new Caller("user", 1), put, quotaBytes);
        try (DurableDatabase database = openDatabase()) {
            ServerStateMachine machine = machine(database, 0);
            machine.applyWithoutResult(1, command);

            var result = (Result.PutResult) machine.apply(2, command);

            assertThat(result.revision()).isEqualTo(3);
            assertThat(result.prev() != null).isEqualTo(asks);
        }
    }

    @Test
    void reportsABatchOfOnlyPutsJustWhileACallWaitsForChanges() {
        try (DurableDatabase database = openDatabase()) {
            ServerStateMachine machine = machine(database, 0);
            AtomicInteger calls = new AtomicInteger();
            machine.attachWatches(() -> 1, calls);
            Put put = Put.of(Key.of("k"), Value.EMPTY);
            List<Integer> reported = new ArrayList<>();
            long index = 0;
            for (Command command : List.of(put, put, new Compact(2), put, put)) {
                calls.set(index == 4 ? 1 : 0);
                machine.applyWithoutResult(++index, Commands.encode(command, Long.MAX_VALUE));
                machine.applied(index);
                reported.add(reportedBatches);
            }
            // The machine knows nothing of what precedes its first batch.
            assertThat(reported).containsExactly(1, 1, 2, 2, 3);
        }
    }

    @Test
    void physicalCompactionWaitsForThePinOfTheWatchThread() {
        try (DurableDatabase database = openDatabase()) {
            ServerStateMachine machine = machine(database, 0);
            Watches watches = new Watches(database::store);
            machine.attachWatches(watches::pinnedRevision, new AtomicInteger());
            Put put = Put.of(Key.of("k"), Value.EMPTY);
            long index = 0;
            for (Command command : List.of(put, put, new Compact(3))) {
                machine.applyWithoutResult(++index, Commands.encode(command, Long.MAX_VALUE));
            }
            AtomicBoolean deleted = new AtomicBoolean();
            machine.compactionProgress().whenDeleted(3, () -> deleted.set(true));

            assertThat(machine.maintain()).isFalse();
            assertThat(deleted).isFalse();

            assertThat(watches.doWork()).isFalse();
            assertThat(machine.maintain()).isFalse();
            assertThat(deleted).isTrue();
        }
    }
}
