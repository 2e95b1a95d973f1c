package io.jangada.standby.state;

import io.jangada.database.DurableDatabase;
import io.jangada.database.internal.engine.MirrorRecords;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.Consumer;

/**
 * Builds the next store from the pieces of a copy as they arrive, so that installing it is quick.
 * What it has built is not replicated state: after a restart or a Raft snapshot, it begins again
 * from the stored pieces. Owned by the apply thread.
 */
final class CopyLoader {
    private final DurableDatabase database;
    private long transferId;
    private @Nullable Loader restorer;
    private int loadedPieces;
    private @Nullable String defect;

    CopyLoader(DurableDatabase database) {
        this.database = database;
    }

    /** Loads at most {@code piecesMax} of the pieces that are not loaded yet. */
    void advance(StandbyState.Transfer transfer, int piecesMax) {
        if (transfer.id() != transferId || (defect == null && !database.isCopying())) {
            transferId = transfer.id();
            restorer = database.startCopy();
            loadedPieces = 0;
            defect = null;
        }
        MirrorRecords records = database.requireMirror();
        int end = loadedPieces + Math.min(piecesMax, transfer.pieces() - loadedPieces);
        while (loadedPieces < end) {
            Bytes piece = records.readPiece(transfer.id(), loadedPieces++);
            restore(loader -> loader.take(piece));
        }
    }

    /** Replaces the store. If the copy is no valid snapshot, returns why and changes nothing. */
    @Nullable String install(StandbyState.Transfer transfer) {
        advance(transfer, Integer.MAX_VALUE);
        restore(Loader::end);
        return defect;
    }

    private void restore(Consumer<Loader> step) {
        try {
            if (defect == null) {
                step.accept(Objects.requireNonNull(restorer));
            }
        } catch (IllegalArgumentException invalid) {
            defect = String.valueOf(invalid.getMessage());
        }
    }

    void discard() {
        database.abortCopy();
        restorer = null;
    }
}
