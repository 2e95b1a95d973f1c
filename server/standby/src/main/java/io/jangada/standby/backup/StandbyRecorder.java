package io.jangada.standby.backup;

import io.jangada.backup.archive.timeline.Discontinuity;
import io.jangada.database.DurableDatabase;
import io.jangada.database.internal.engine.MirrorRecords;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.store.Store;
import io.jangada.raft.Bytes;
import io.jangada.standby.state.StandbyMachine;
import io.jangada.standby.state.StandbyState.Transfer;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Decides what the continuous backup records of each command that a {@link StandbyMachine} applies.
 * All members must record the same bytes, because they compare them. Owned by the apply thread.
 */
public final class StandbyRecorder {
    /** A record is held on the heap, so a larger revision costs a gap. */
    private static final int STAGED_BYTES_MAX = 8 << 20;

    private record Before(
            Bytes state,
            boolean isActive,
            Transfer transfer,
            Store store,
            long revision,
            Histories histories) {}

    private final StandbyMachine machine;
    private final DurableDatabase database;
    private @Nullable Before before;

    public StandbyRecorder(DurableDatabase database) {
        this.machine = new StandbyMachine(database);
        this.database = database;
    }

    public void beforeCommand() {
        MirrorRecords records = database.mirror();
        Store store = machine.store();
        before =
                new Before(
                        records == null ? Bytes.EMPTY : records.state(),
                        machine.isStandby(),
                        machine.state().transfer(),
                        store,
                        store.revision(),
                        store.histories());
    }

    /**
     * Returns what to spool, or null if a restore does not need the command. Call it before the
     * commit.
     */
    public @Nullable Bytes afterCommand(Bytes command, Result result) {
        Before old = Objects.requireNonNull(before);
        before = null;
        Transfer transfer = old.transfer();
        if (transfer.isCopy() && !machine.store().equals(old.store())) {
            return (continues(old) ? Discontinuity.SKIP : Discontinuity.OTHER_HISTORY).encode();
        }
        int piecesLeft = machine.state().transfer().pieces();
        // Only a command that writes revisions can be refused after it has changed the store.
        boolean hasNoEffect = result instanceof Refusal && (!old.isActive() || transfer.isCopy());
        if (hasNoEffect || piecesLeft > transfer.pieces()) {
            return null;
        }
        List<Bytes> pieces = transfer.isCopy() || piecesLeft > 0 ? List.of() : read(transfer);
        return pieces == null
                ? Discontinuity.SKIP.encode()
                : new RecordedCommand(old.state(), old.isActive(), transfer.id(), pieces, command)
                        .encode();
    }

    /** Returns null if the pieces are too large. The next commit deletes them. */
    private @Nullable List<Bytes> read(Transfer transfer) {
        List<Bytes> pieces = new ArrayList<>();
        long bytes = 0;
        while (pieces.size() < transfer.pieces() && bytes <= STAGED_BYTES_MAX) {
            pieces.add(database.requireMirror().readPiece(transfer.id(), pieces.size()));
            bytes += pieces.getLast().size();
        }
        return bytes <= STAGED_BYTES_MAX ? pieces : null;
    }

    /** Whether the new store descends from the old one's last revision. */
    private boolean continues(Before old) {
        Store store = machine.store();
        History last = old.histories().current();
        History current = store.histories().current();
        if (store.revision() < old.revision()) {
            return false;
        }
        if (last == null || current == null) {
            return last == null && current == null;
        }
        return current.id() == last.id()
                || store.histories().all().stream()
                        .anyMatch(child ->
                                child.parentId() == last.id()
                                        && child.forkRevision() >= old.revision());
    }
}
