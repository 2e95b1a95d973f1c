package io.jangada.simtools.standby;

import io.jangada.backup.archive.timeline.Discontinuity;
import io.jangada.backup.archive.timeline.HashFile;
import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.kv.Result;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.raft.Bytes;
import io.jangada.simtools.backup.StoreBytes;
import io.jangada.standby.backup.StandbyRecorder;
import io.jangada.standby.backup.StandbyReplayer;
import io.jangada.standby.state.StandbyCodec;
import io.jangada.standby.state.StandbyMachine;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Restores a member's continuous backup as it is recorded: a full backup, and the commands since.
 * The result must be the member's store (BK1). It draws nothing, so it changes no run.
 */
final class BackupShadow {
    /** The entries between two full backups, which thus also fall inside transfers. */
    private static final int FULL_INTERVAL = 23;

    private final DurableDatabase member;
    private final StandbyMachine machine;
    private final StandbyRecorder recorder;
    private @Nullable DurableDatabase restored;

    BackupShadow(DurableDatabase member) {
        this.member = member;
        this.machine = new StandbyMachine(member);
        this.recorder = new StandbyRecorder(member);
    }

    /** Lets {@code execution} apply the command to the member, and repeats its record. */
    Result apply(
            BiConsumer<String, String> violations,
            long index,
            Bytes command,
            Supplier<Result> execution) {
        boolean isOfStandby = StandbyCodec.matches(command) || machine.isStandby();
        recorder.beforeCommand();
        Result result = execution.get();
        Bytes recorded = isOfStandby ? recorder.afterCommand(command, result) : command;
        DurableDatabase shadow = restored;
        if (shadow == null || (recorded != null && Discontinuity.decode(recorded) != null)) {
            loadFullBackup(index);
            return result;
        }
        long inside = shadow.store().revision() + 1;
        if (recorded != null && index % 3 == 0 && isWrittenBeforeAnother(inside)) {
            new StandbyReplayer(shadow).applyUpTo(index, recorded, inside);
            if (!(shadow.store().revision() == inside
                    && Contents.eventsOf(shadow.store(), inside)
                            .equals(Contents.eventsOf(member.store(), inside)))) {
                violations.accept(
                        "BK1", "the backup of a standby cannot restore revision " + inside);
            }
            loadFullBackup(index);
            return result;
        }
        if (recorded != null) {
            new StandbyReplayer(shadow).apply(index, recorded);
            shadow.commit(new Position(index, 1));
        }
        boolean isFullDue = index % FULL_INTERVAL == 0;
        if (!(shadow.store().revision() == member.store().revision()
                && (!isFullDue || Arrays.equals(hash(shadow), hash(member))))) {
            violations.accept(
                    "BK1", "the backup of a standby restores another store at index " + index);
        }
        if (isFullDue) {
            loadFullBackup(index);
        }
        return result;
    }

    private boolean isWrittenBeforeAnother(long revision) {
        return revision < member.store().revision()
                && !Contents.eventsOf(member.store(), revision).isEmpty();
    }

    private static byte[] hash(DurableDatabase database) {
        try (StoreImage store = database.snapshot()) {
            return HashFile.hash(store, () -> {});
        }
    }

    private void loadFullBackup(long index) {
        discard();
        DurableDatabase shadow = new DurableDatabase(new MemoryEngineDirectory(), 1 << 20);
        shadow.open();
        try (StoreImage full = member.snapshot()) {
            StoreBytes.of(full).restoreInto(shadow);
        }
        shadow.commit(new Position(index, 1));
        restored = shadow;
    }

    /** The next command is followed by a full backup. */
    void discard() {
        if (restored != null) {
            restored.close();
            restored = null;
        }
    }
}
