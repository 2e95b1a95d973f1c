package io.jangada.node.internal.snapshot;

import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.storage.Snapshots;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * Reads the chunks that are served or scrubbed, and reports corruption at once, because a later
 * restart may have no other snapshot. Owned by the snapshot thread.
 */
final class ChunkReader {
    private final Snapshots files;
    private final DriverInbox inbox;
    private volatile long corruptSnapshots;

    ChunkReader(Snapshots files, DriverInbox inbox) {
        this.files = files;
        this.inbox = inbox;
    }

    @Nullable Bytes read(long index, long term, int number) {
        return switch (files.chunk(index, term, number)) {
            case Snapshots.Chunk.Contents(var bytes) -> bytes;
            case Snapshots.Chunk.Damaged(var where) -> {
                corruptSnapshots = corruptSnapshots() + 1;
                inbox.report(new DriverInbox.SnapshotCorrupt(where));
                yield null;
            }
            case Snapshots.Chunk.Gone() -> null;
        };
    }

    /** Any thread. */
    long corruptSnapshots() {
        return corruptSnapshots;
    }
}
