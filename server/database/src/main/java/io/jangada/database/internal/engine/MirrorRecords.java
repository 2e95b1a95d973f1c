package io.jangada.database.internal.engine;

import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;

/**
 * What a database that mirrors another store keeps in its engine: a state, and the pieces of what
 * it is receiving. Unlike the owner's records, they are replicated, and reach a follower with the
 * engine's files. Owned by the apply thread.
 */
public final class MirrorRecords {
    private static final byte[] STATE_KEY = {'s'};
    private static final byte PIECE_PREFIX = 't';

    private final StorageEngine engine;
    private final WriteBatch nextCommit;

    // Any thread may read these.
    private volatile Bytes state = Bytes.EMPTY;
    private volatile boolean active;

    MirrorRecords(StorageEngine engine, WriteBatch nextCommit) {
        this.engine = engine;
        this.nextCommit = nextCommit;
    }

    void read() {
        byte[] record = engine.get(Table.METADATA, STATE_KEY);
        if (record != null) {
            if (record.length < 2) {
                throw EngineException.corruption("the store's mirror record is malformed", null);
            }
            state = Bytes.copyOf(record).slice(1, record.length);
            active = record[0] != 0;
        }
    }

    /** Empty if the store has never been a mirror. */
    public Bytes state() {
        return state;
    }

    public boolean isActive() {
        return active;
    }

    /** Stores the state with the next commit. */
    public void setState(Bytes next, boolean isActive) {
        ByteBuffer record = ByteBuffer.allocate(1 + next.size()).put((byte) (isActive ? 1 : 0));
        next.writeTo(record);
        nextCommit.put(Table.METADATA, STATE_KEY, record.array());
        state = next;
        active = isActive;
    }

    public void copyStateTo(MirrorRecords next) {
        if (!state.isEmpty()) {
            next.setState(state, active);
        }
    }

    /** A piece that is stored before its commit does no harm: a replay stores the same one. */
    public void writePiece(long transfer, int number, Bytes piece) {
        WriteBatch batch = new WriteBatch();
        batch.put(Table.METADATA, pieceKey(transfer, number), piece.toArray());
        engine.write(batch);
    }

    public Bytes readPiece(long transfer, int number) {
        byte[] piece = engine.get(Table.METADATA, pieceKey(transfer, number));
        if (piece == null) {
            throw EngineException.corruption(
                    "the store lacks piece " + number + " of transfer " + transfer, null);
        }
        return Bytes.owned(piece);
    }

    /** Deletes the pieces with the next commit, because a replay up to there may need them. */
    public void deletePieces(long transfer, int count) {
        for (int number = 0; number < count; number++) {
            nextCommit.delete(Table.METADATA, pieceKey(transfer, number));
        }
    }

    private static byte[] pieceKey(long transfer, int number) {
        return ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES)
                .put(PIECE_PREFIX)
                .putLong(transfer)
                .putInt(number)
                .array();
    }
}
