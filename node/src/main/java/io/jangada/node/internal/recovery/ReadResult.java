package io.jangada.node.internal.recovery;

import io.jangada.node.internal.snapshotfile.SnapshotInventory;
import io.jangada.node.internal.wal.ChainPosition;
import io.jangada.node.internal.wal.RepairFiles;
import io.jangada.node.internal.wal.WalEntryIndex;
import io.jangada.node.internal.wal.WalSegmentBoundaries;
import io.jangada.node.storage.MachinePosition;
import io.jangada.node.storage.Manifest;

import org.jspecify.annotations.Nullable;

/**
 * What recovery has read from disk, before it writes anything.
 *
 * @param lastSegmentStart the log position at the start of the last segment
 * @param tail the records kept from the last segment
 * @param entryIndex the index of the entries in the earlier segments
 * @param machine the position of a durable state machine; null for any other
 */
public record ReadResult(
        RecoverySegmentReader.Result segments,
        WalReplayer replay,
        ChainPosition lastSegmentStart,
        WalReplayer.ReplayedTail tail,
        WalEntryIndex entryIndex,
        WalSegmentBoundaries boundaries,
        SnapshotInventory snapshotInventory,
        RecoverySource source,
        @Nullable MachinePosition machine,
        RepairFiles repairs,
        @Nullable Manifest lostSnapshot) {}
