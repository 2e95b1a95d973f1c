package io.jangada.simtools.standby;

import static io.jangada.backup.archive.timeline.Discontinuity.OTHER_HISTORY;
import static io.jangada.backup.archive.timeline.Discontinuity.SKIP;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.database.Commands;
import io.jangada.database.Database;
import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.kv.Command;
import io.jangada.kv.Fork;
import io.jangada.kv.History;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Put;
import io.jangada.kv.Value;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.store.ResultBudget;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.raft.Bytes;
import io.jangada.simtools.backup.StoreBytes;
import io.jangada.standby.backup.StandbyRecorder;
import io.jangada.standby.state.AuthStamp;
import io.jangada.standby.state.EventStream;
import io.jangada.standby.state.SourceMark;
import io.jangada.standby.state.StandbyCodec;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyMachine;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** What the continuous backup records where it cannot, or need not, repeat a command. */
final class StandbyRecorderTest {
    private static final Command PUT = Put.of(Key.of("k"), Value.of("v"));
    private static final Command FOUNDING =
            new Fork(1, 0, History.Cause.FOUNDED, 0, Fork.Jump.NONE, 0);

    private final DurableDatabase database =
            new DurableDatabase(new MemoryEngineDirectory(), 1 << 20);
    private final StandbyMachine machine = new StandbyMachine(database);
    private final StandbyRecorder recorder = new StandbyRecorder(database);
    private long index;

    @AfterEach
    void close() {
        database.close();
    }

    private static Command fork(long id) {
        return new Fork(id, id, History.Cause.FORCED, 0, Fork.Jump.NONE, 0);
    }

    private @Nullable Bytes record(StandbyCommand command) {
        Bytes entry = StandbyCodec.encode(1, command);
        recorder.beforeCommand();
        Bytes recorded =
                recorder.afterCommand(entry, machine.apply(++index, entry, ResultBudget.none()));
        database.commit(new Position(index, 1));
        return recorded;
    }

    private @Nullable Bytes copy(Command... commands) {
        Database source = new Database();
        source.clusterVersionRaised(Database.WRITE_ORDER_CLUSTER_VERSION);
        for (Command command : commands) {
            source.applyWithoutResult(++index, Commands.encode(command, Long.MAX_VALUE));
        }
        record(new StandbyCommand.Claim("source"));
        try (StoreImage image = source.snapshot()) {
            assertThat(record(new StandbyCommand.Stage(true, StoreBytes.of(image).bytes())))
                    .isNull();
        }
        return record(new StandbyCommand.InstallCopy(SourceMark.NONE, AuthStamp.NONE));
    }

    @Test
    void copyOfADescendantKeepsTheTimeline() {
        copy(FOUNDING, PUT);

        assertThat(copy(FOUNDING, PUT, PUT)).isEqualTo(SKIP.encode());
        assertThat(copy(FOUNDING, PUT, PUT, fork(2), PUT, fork(3))).isEqualTo(SKIP.encode());
    }

    @Test
    void copyThatLacksWritesEndsTheTimelineAlsoAtAHigherRevision() {
        copy(FOUNDING, PUT, PUT);

        assertThat(copy(FOUNDING, PUT, fork(2), PUT, PUT)).isEqualTo(OTHER_HISTORY.encode());
        assertThat(copy(FOUNDING, PUT, fork(3), PUT, PUT, PUT)).isEqualTo(OTHER_HISTORY.encode());
        assertThat(copy(FOUNDING, PUT, fork(3), PUT)).isEqualTo(OTHER_HISTORY.encode());
    }

    @Test
    void writableClusterRecordsNoRefusedCommandOfAStandby() {
        assertThat(record(new StandbyCommand.CompactTo(1))).isNull();
    }

    @Test
    void revisionAboveTheLimitLeavesAGap() {
        copy(PUT);
        for (int piece = 0; piece < 9; piece++) {
            FieldEncoder event = new FieldEncoder();
            Value value = Value.wrap(new byte[1 << 20]);
            EventStream.write(new KeyValue(Key.of("large" + piece), 3, 3, 1, value, 0), event);
            record(new StandbyCommand.Stage(false, event.bytes()));
        }

        assertThat(record(new StandbyCommand.WriteRevisions(List.of(), Bytes.EMPTY)))
                .isEqualTo(SKIP.encode());
        assertThat(database.store().revision()).isEqualTo(3);
    }
}
