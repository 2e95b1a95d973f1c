package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.internal.snapshotfile.Manifest;
import io.jangada.node.internal.snapshotfile.SnapshotInventory;
import io.jangada.node.storage.MachinePosition;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The state of a recovered write-ahead log, ready to append to {@code segment} after {@code end}.
 *
 * @param reserve a blank segment for the next start, if there is one
 * @param resumed null unless the log continues in its last segment
 * @param machine the position of a durable state machine; null for any other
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
        RepairFiles repairs,
        List<DamagedEntry> damagedEntries,
        @Nullable Manifest lostSnapshot,
        @Nullable MachinePosition machine,
        @Nullable Resumed resumed) {
    /**
     * What remains to do for a log whose recovery has written and fsynced nothing.
     *
     * @param ready the blank segment that precedes the reserve
     * @param needsMark whether no MARK record proves the last batch and the last vote yet
     */
    public record Resumed(WalSegment ready, boolean needsMark) {}
}
