package io.jangada.playground.cluster;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;

/** A follower's progress in fetching a snapshot, one chunk at a time. */
record SimulatedDownload(ServerId source, Snapshot snapshot, int chunks, long requestedAt) {
    static final int CHUNKS = 3;
    static final int CHUNK_BYTES = 1024;

    /** After this long without the chunk, the leader's next offer makes the follower ask again. */
    private static final long RETRY_MICROS = 70_000;

    Message request(long term) {
        return new Message.FetchSnapshot(
                term, snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm(), offset());
    }

    boolean awaits(Message.SnapshotChunk chunk) {
        return chunk.lastIncludedIndex() == snapshot.lastIncludedIndex()
                && chunk.offset() == offset();
    }

    boolean isOverdue(long now) {
        return now - requestedAt >= RETRY_MICROS;
    }

    private long offset() {
        return (long) chunks * CHUNK_BYTES;
    }
}
