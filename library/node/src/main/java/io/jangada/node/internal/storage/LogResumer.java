package io.jangada.node.internal.storage;

import io.jangada.node.internal.disk.SparseDisk;
import io.jangada.node.internal.lineage.BootFile;
import io.jangada.node.internal.recovery.KeptRecord;
import io.jangada.node.internal.recovery.RecoveredLog;
import io.jangada.node.internal.recovery.RecoveryReader;
import io.jangada.node.internal.recovery.RecoverySegmentReader;
import io.jangada.node.internal.recovery.RecoverySource;
import io.jangada.node.internal.recovery.WalSegmentScan;
import io.jangada.node.internal.sharedlog.LostWrites;
import io.jangada.node.internal.wal.ChainPosition;
import io.jangada.node.internal.wal.OpenedWal;
import io.jangada.node.internal.wal.RepairFiles;
import io.jangada.node.internal.wal.SuspectEntries;
import io.jangada.node.internal.wal.WalRecordType;
import io.jangada.node.internal.wal.WalSegment;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Finding;
import io.jangada.node.storage.Limits;
import io.jangada.raft.Entries;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Continues a log on a {@link SparseDisk} in its last segment, without a write or an fsync. The
 * shared log has made every record and vote in the files durable. Other changes bypass it, so the
 * directory must show that none was interrupted; node/DESIGN.md lists the conditions.
 */
record LogResumer(Disk disk, Limits limits, List<String> files, RecoveryReader found) {
    /** Returns null, and changes nothing, if the directory needs a {@link RecoveryWriter}. */
    RecoveryResult.@Nullable Recovered tryResume(RecoverySource source, List<Finding> findings) {
        WalSegmentScan scan = found.segments().last;
        return scan != null
                        && source == RecoverySource.LOG
                        && findings.isEmpty()
                        && hasOnlyFinishedChanges(scan)
                        && isIntact(scan)
                ? resume(scan)
                : null;
    }

    private boolean hasOnlyFinishedChanges(WalSegmentScan scan) {
        return found.isMetadataInSync()
                && found.snapshotInventory().isTidy()
                && found.segments().obsolete.isEmpty()
                && hasRegisteredSpares(scan.segment)
                && files.contains(BootFile.FILE)
                && files.stream().noneMatch(LogResumer::isTraceOfTrouble);
    }

    private static boolean isTraceOfTrouble(String file) {
        return file.endsWith(".tmp")
                || file.equals(LostWrites.FILE)
                || RepairFiles.isRepairFile(file);
    }

    /**
     * A running member prepares the second spare, and registers it after an fsync of the directory.
     * So the last recovery has ended, and the names of the segments and of the boots are durable.
     */
    private boolean hasRegisteredSpares(WalSegment active) {
        List<WalSegment> spares = found.segments().blank;
        WalSegment usual = new WalSegment(0, limits);
        return spares.size() == 2
                && spares.getFirst().number == active.number + 1
                && spares.getLast().number == active.number + 2
                && found.identity().content().lastSegment() == active.number + 2
                && spares.stream().allMatch(usual::hasSameGeometry);
    }

    private boolean isIntact(WalSegmentScan scan) {
        RecoveredLog log = found.log();
        List<KeptRecord> kept = found.tail().kept();
        return !kept.isEmpty()
                && kept.size() == scan.records.size()
                && kept.size() == scan.identifiers.size()
                && kept.stream().allMatch(record -> record.header() != null)
                && log.damagedEntries().isEmpty()
                && Math.min(log.suspectFrom(), log.resendFrom()) > log.lastIndex()
                && log.lastTerm() <= found.vote().hardState().currentTerm();
    }

    private RecoveryResult.Recovered resume(WalSegmentScan scan) {
        RecoverySegmentReader segments = found.segments();
        RecoveredLog log = found.log();
        List<KeptRecord> kept = found.tail().kept();
        KeptRecord last = kept.getLast();
        segments.indexRecords(scan, kept);
        scan.segment.resumeAfter(last.end(), scan.identifiersEnd());
        long voteSequence = found.voteBlock().sequence();
        boolean proven =
                last.type() == WalRecordType.MARK
                        || last.ordinal() <= found.replay().durableWatermark();
        OpenedWal opened =
                new OpenedWal(
                        found.storageId(),
                        found.identity(),
                        scan.segment,
                        segments.blank.getLast(),
                        new ChainPosition(last.ordinal(), last.chain()),
                        voteSequence,
                        segments.entryIndex,
                        segments.boundaries,
                        found.snapshotInventory(),
                        found.repairs(),
                        List.of(),
                        null,
                        found.machinePosition(),
                        new OpenedWal.Resumed(
                                segments.blank.getFirst(),
                                !proven || found.replay().voteSequence() < voteSequence));
        Entries entries = log.entries();
        SuspectEntries suspects = new SuspectEntries(entries, log.suspectFrom(), log.resendFrom());
        return new RecoveryResult.Recovered(
                new WriteAheadLog(disk, limits, opened, entries.last(), suspects),
                found.identity().content().identity(),
                found.vote().hardState(),
                entries,
                log.prevTerm(),
                log.suspectFrom(),
                found.snapshotInventory().newest(),
                List.of());
    }
}
