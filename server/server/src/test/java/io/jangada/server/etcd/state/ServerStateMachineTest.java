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
import io.jangada.kv.Value;
import io.jangada.kv.watch.Watches;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Image;
import io.jangada.raft.ServerId;
import io.jangada.rocksdb.RocksDbDirectory;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

final class ServerStateMachineTest {
    private static final CheckPolicy CHECK_AT_START =
            new CheckPolicy(Duration.ZERO, Duration.ZERO, true, Duration.ofSeconds(1), 1);

    @TempDir private Path folder;

    private DurableDatabase openDatabase() {
        DurableDatabase database =
                new DurableDatabase(RocksDbDirectory.of(folder, 32 << 20), 1 << 20);
        Position _ = database.open();
        return database;
    }

    private static ServerStateMachine machine(DurableDatabase database, long alarmIndex) {
        return new ServerStateMachine(
                database,
                new WriteBudgets(64 << 20),
                new MemberAttributes(Map.of()),
                new AuthTokens(database::auth, null, Duration.ofMinutes(1)),
                new ServerCounters(),
                new ConsistencyChecker(new ServerId(1), CHECK_AT_START, alarmIndex, 0),
                () -> {},
                () -> {},
                List.of());
    }

    @ParameterizedTest
    @CsvSource({"0, true", "7, false"})
    void capturesASnapshotForAFollowerOnlyWithoutTheAlarm(long alarmIndex, boolean captures) {
        try (DurableDatabase database = openDatabase();
                Image snapshot = machine(database, alarmIndex).snapshotForFollower()) {
            assertThat(snapshot != null).isEqualTo(captures);
        }
    }

    @Test
    void physicalCompactionWaitsForThePinOfTheWatchThread() {
        try (DurableDatabase database = openDatabase()) {
            ServerStateMachine machine = machine(database, 0);
            Watches watches = new Watches(database::store);
            machine.readWatchPinFrom(watches::pinnedRevision);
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
