package io.jangada.database.consistency;

import io.jangada.database.StoreImage;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Hashes a snapshot of the store, one piece at a time. Closing it closes the snapshot. */
final class StateHasher implements AutoCloseable {
    private final StoreImage snapshot;
    private final MessageDigest digest;

    StateHasher(StoreImage snapshot) {
        this.snapshot = snapshot.reopenForComparing();
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException absent) {
            throw new IllegalStateException("every JVM has SHA-256", absent);
        }
    }

    /** Returns the size of the piece that was hashed, or 0 if none is left. */
    int hashNextPiece() {
        Bytes piece = snapshot.next();
        if (piece == null) {
            return 0;
        }
        digest.update(piece.buffer());
        return piece.size();
    }

    StateHash finish() {
        long start = ByteBuffer.wrap(digest.digest()).getLong();
        return new StateHash(snapshot.revision(), snapshot.compactRevision(), start);
    }

    @Override
    public void close() {
        snapshot.close();
    }
}
