package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.database.DurableDatabase;
import io.jangada.database.consistency.CheckPolicy;
import io.jangada.database.consistency.ConsistencyChecker;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Image;
import io.jangada.raft.ServerId;
import io.jangada.rocksdb.RocksDbDirectory;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

final class ServerStateMachineTest {
    private static final CheckPolicy CHECK_AT_START =
            new CheckPolicy(Duration.ZERO, Duration.ZERO, true, Duration.ofSeconds(1), 1);

    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({"0, true", "7, false"})
    void capturesASnapshotForAFollowerOnlyWithoutTheAlarm(long alarmIndex, boolean captures) {
        try (DurableDatabase database =
                new DurableDatabase(RocksDbDirectory.of(folder, 32 << 20), 1 << 20)) {
            Position _ = database.open();
            ServerStateMachine machine =
                    new ServerStateMachine(
                            database,
                            new MemberAttributes(Map.of()),
                            new AuthTokens(database::auth, null, Duration.ofMinutes(1)),
                            new ServerCounters(),
                            new ConsistencyChecker(new ServerId(1), CHECK_AT_START, alarmIndex, 0),
                            () -> {},
                            () -> {},
                            new ServerStateMachine.ApplyListener() {});

            try (Image snapshot = machine.snapshotForFollower()) {
                assertThat(snapshot != null).isEqualTo(captures);
            }
        }
    }
}
