package io.jangada.node.storage;

import org.jspecify.annotations.Nullable;

/**
 * The result of the reading phase.
 *
 * @param lastSegmentStart the log position at the start of the last segment
 * @param tail the records kept from the last segment
 * @param entryIndex the index of the entries in the earlier segments
 * @param machine the position of a durable state machine; null for any other
 */
record ReadResult(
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
