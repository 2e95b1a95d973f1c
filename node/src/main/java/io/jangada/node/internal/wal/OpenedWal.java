package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.internal.snapshotfile.SnapshotInventory;

import org.jspecify.annotations.Nullable;

/**
 * The state of a recovered write-ahead log, ready to append to {@code segment} after {@code end}.
 *
 * @param reserve a blank segment for the next start, if there is one
 */
public record OpenedWal(
        StorageId storageId,
        IdentityFile identity,
        WalSegment segment,
        @Nullable WalSegment reserve,
        ChainPosition end,
        long voteSequence,
        WalEntryIndex entryIndex,
        WalSegmentBoundaries boundaries,
        SnapshotInventory snapshots,
        RepairFiles repairs) {}
