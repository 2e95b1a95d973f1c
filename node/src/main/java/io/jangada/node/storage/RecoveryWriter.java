package io.jangada.node.storage;

import io.jangada.node.internal.disk.DualCopyFile;
import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.FindingCollector;
import io.jangada.node.internal.disk.MetadataBlock;
import io.jangada.node.internal.disk.RecoveryException;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.internal.recovery.ReadResult;
import io.jangada.node.internal.recovery.RecoveryReader;
import io.jangada.node.internal.recovery.RecoverySegmentReader;
import io.jangada.node.internal.recovery.RecoverySource;
import io.jangada.node.internal.recovery.RecoveryTailWriter;
import io.jangada.node.internal.recovery.WalReplayer;
import io.jangada.node.internal.recovery.WalSegmentScan;
import io.jangada.node.internal.snapshotfile.SnapshotInventory;
import io.jangada.node.internal.wal.ChainPosition;
import io.jangada.node.internal.wal.ForcedClusterRecord;
import io.jangada.node.internal.wal.IdentityFile;
import io.jangada.node.internal.wal.OpenedWal;
import io.jangada.node.internal.wal.RepairFiles;
import io.jangada.node.internal.wal.VoteFile;
import io.jangada.node.internal.wal.WalEntryIndex;
import io.jangada.node.internal.wal.WalRecordType;
import io.jangada.node.internal.wal.WalSegment;
import io.jangada.node.internal.wal.WalSegmentBoundaries;
import io.jangada.node.internal.wal.WalSegmentPreallocator;
import io.jangada.raft.Bytes;
import io.jangada.raft.Entries;
import io.jangada.raft.HardState;
import io.jangada.raft.Members;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The writing phase of recovery: applies what {@link RecoveryReader} decided and opens the journal.
 * Each step is durable before the next, so a crash at any point is safe.
 */
final class RecoveryWriter {
    private static final String SIDE_FILE_PREFIX = "aside-";
    private static final String TMP = ".tmp";

    /** The number of side files to keep; older ones are deleted. */
    private static final int SIDE_FILES_MAX = 8;

    private final Disk disk;
    private final Limits limits;
    private final IdentityFile identity;
    private final RecoverySegmentReader.Result segments;
    private final WalReplayer replay;
    private final ChainPosition lastSegmentStart;
    private final WalReplayer.ReplayedTail tail;
    private final WalEntryIndex entryIndex;
    private final WalSegmentBoundaries boundaries;
    private final SnapshotInventory snapshotInventory;
    private final @Nullable Manifest snapshot;
    private final RecoverySource source;
    private final @Nullable NewCluster newCluster;
    private final @Nullable MachinePosition machine;
    private final RepairFiles repairs;
    private final @Nullable Manifest lostSnapshot;

    /** A blank segment that is left for the next start. */
    private @Nullable WalSegment reserve;

    /** Whether the snapshot covers entries that were suspect. */
    private boolean snapshotCoversSuspects;

    /**
     * Prepares to apply {@code found}.
     *
     * @param newCluster null unless a new cluster is being forced
     */
    RecoveryWriter(
            Disk disk,
            Limits limits,
            IdentityFile identity,
            ReadResult found,
            @Nullable NewCluster newCluster) {
        this.disk = disk;
        this.limits = limits;
        this.identity = identity;
        this.segments = found.segments();
        this.replay = found.replay();
        this.lastSegmentStart = found.lastSegmentStart();
        this.tail = found.tail();
        this.entryIndex = found.entryIndex();
        this.boundaries = found.boundaries();
        this.snapshotInventory = found.snapshotInventory();
        this.source = found.source();
        this.machine = found.machine();
        this.repairs = found.repairs();
        this.lostSnapshot = found.lostSnapshot();
        this.newCluster = newCluster;
        this.snapshot = source == RecoverySource.LOST ? null : snapshotInventory.newest();
    }

    /** The vote as it was read. */
    record Vote(MetadataBlock block, HardState hardState) {}

    Opening.Recovered recover(Vote vote, int identityPlace, FindingCollector findings)
            throws IOException, RecoveryException {
        reconcileWithSnapshot();
        List<RecoveryTailWriter.TailRecord> forcedRecords =
                forceNewCluster(vote.hardState(), findings);
        Entries log = replay.log();
        HardState hardState = withLogTerm(vote.hardState(), log, replay.prevTerm());
        saveSideFile();
        snapshotInventory.clean();
        if (source != RecoverySource.LOST) { // Otherwise the operator may yet put the data back.
            snapshotInventory.deleteUnreached();
        }
        incrementBootEpoch(identityPlace);
        long sequence = rewriteVote(vote.block(), hardState);
        TailSplit kept = splitLastSegment();
        List<RecoveryTailWriter.TailRecord> items = tailRecords(kept.toCopy(), sequence);
        items.addAll(forcedRecords);
        WalSegment segment = prepareSegment(items);
        boundaries.beginSegment(segment.number, kept.before(), kept.bytes());
        RecoveryTailWriter.Target target =
                new RecoveryTailWriter.Target(
                        disk, storageId(), entryIndex, boundaries, segment, limits.batchBytesMax());
        ChainPosition end = RecoveryTailWriter.write(target, kept.before(), items);
        identity.registerSegment(reserve == null ? segment.number : reserve.number, end.ordinal());
        repairs.retain(log);
        deleteObsoleteFiles(kept);
        if (newCluster != null) {
            findings.add(Finding.Effect.NOTED, forcedClusterWarning());
        }
        OpenedWal opened =
                new OpenedWal(
                        storageId(),
                        identity,
                        segment,
                        reserve,
                        end,
                        sequence,
                        entryIndex,
                        boundaries,
                        snapshotInventory,
                        repairs);
        return new Opening.Recovered(
                new Journal(disk, limits, opened, log, recoveredDamage(log), machine),
                identity.content().identity(),
                hardState,
                log,
                replay.prevTerm(),
                source == RecoverySource.LOST ? log.first() - 1 : replay.suspectFrom(),
                snapshot,
                findings.lines());
    }

    private Journal.RecoveredDamage recoveredDamage(Entries log) {
        if (source != RecoverySource.LOST) {
            return new Journal.RecoveredDamage(
                    replay.damagedEntries(), replay.suspectFrom(), replay.resendFrom(), null);
        }

        return new Journal.RecoveredDamage(
                replay.damagedEntries(), log.last() + 1, log.last() + 1, lostSnapshot);
    }

    /**
     * Reconciles the replayed log with the newest snapshot in memory; {@link #tailRecords} records
     * the result on disk.
     */
    private void reconcileWithSnapshot() {
        if (snapshot == null) {
            return;
        }
        if (source == RecoverySource.SNAPSHOT) {
            replay.reset(snapshot);
        } else {
            snapshotCoversSuspects = replay.clearSuspicionUpTo(snapshot);
        }
    }

    /**
     * Returns the records that force a new cluster, if that was requested: a truncation before the
     * first suspect entry, which no peer is left to resend, and then the new configuration.
     */
    private List<RecoveryTailWriter.TailRecord> forceNewCluster(
            HardState vote, FindingCollector findings) throws RecoveryException {
        List<RecoveryTailWriter.TailRecord> items = new ArrayList<>();
        if (newCluster == null) {
            return items;
        }
        Entries log = replay.log();
        long suspect = replay.suspectFrom();
        if (suspect <= log.last()) {
            findings.add(
                    Finding.Effect.NOTED,
                    "entries %d to %d are lost: only other members could have sent them again"
                            .formatted(suspect, log.last()));
            replay.truncateAfter(suspect - 1);
            items.add(
                    new RecoveryTailWriter.TailRecord(
                            WalRecordType.TRUNCATE, suspect - 1, 0, Bytes.EMPTY));
        }
        Members members = newCluster.members().apply(replay.members());
        Payload payload = Payload.of(members);
        long term = 1 + Math.max(vote.currentTerm(), lastTerm(replay.log(), replay.prevTerm()));
        if (machine != null) { // It may have applied entries of a term that was not durable yet.
            term = Math.max(term, machine.term() + 1);
        }
        replay.appendConfiguration(term, members, payload.size());
        long index = replay.log().last();
        items.add(
                new RecoveryTailWriter.TailRecord(
                        WalRecordType.CONFIGURATION, index, term, payload.bytes()));
        return items;
    }

    private String forcedClusterWarning() {
        Identity now = identity.content().identity();
        ForcedClusterRecord forcedCluster = identity.content().forcedCluster();
        return "THIS MEMBER HAS LEFT CLUSTER %x AND IS NOW THE ONLY MEMBER OF CLUSTER %x: member %s"
                        .formatted(
                                forcedCluster == null ? 0 : forcedCluster.previousClusterId(),
                                now.clusterId(),
                                now.memberId())
                + " keeps the entries up to index %d.".formatted(replay.log().last() - 1)
                + " Entries that only the other members had are lost; never start those members"
                + " again";
    }

    private StorageId storageId() {
        return identity.content().storageId();
    }

    /**
     * Raises the current term to that of the last entry. The log and the vote file are fsynced
     * independently, so the log may be ahead. The member has then sent no message in that term and
     * cast no vote, or the vote file would hold it.
     */
    private static HardState withLogTerm(HardState hardState, Entries log, long prevTerm) {
        long term = lastTerm(log, prevTerm);
        return term > hardState.currentTerm() ? new HardState(term, null) : hardState;
    }

    private static long lastTerm(Entries log, long prevTerm) {
        return log.isEmpty() ? prevTerm : log.term(log.last());
    }

    /** Saves the bytes about to be discarded in a side file, if they may have been acknowledged. */
    private void saveSideFile() throws IOException {
        WalSegmentScan scan = segments.last();
        if (scan == null || tail.saveFromOffset() < 0) {
            return;
        }
        deletePartialSpare();
        int from = tail.saveFromOffset();
        int length = Math.max(0, scan.end() - from);
        String name = SIDE_FILE_PREFIX + "%016x-%08x".formatted(scan.segment.number, from);
        disk.create(name + TMP, length);
        scan.forEachPiece(from, (position, piece) -> disk.write(name + TMP, position, piece));
        disk.force(name + TMP);
        disk.rename(name + TMP, name);
        disk.forceDirectory();
    }

    private void deleteOldSideFiles(List<String> files) throws IOException {
        List<String> aside =
                files.stream()
                        .filter(file -> file.startsWith(SIDE_FILE_PREFIX) && !file.endsWith(TMP))
                        .sorted()
                        .toList();
        for (String file : aside.subList(0, Math.max(0, aside.size() - SIDE_FILES_MAX))) {
            disk.delete(file);
        }
    }

    private void incrementBootEpoch(int place) throws IOException {
        IdentityFile.Content content = identity.content();
        Identity old = content.identity();
        Identity next =
                new Identity(
                        old.clusterId(),
                        old.memberId(),
                        old.incarnation(),
                        old.bootEpoch() + 1,
                        old.initialCluster());
        WalSegmentScan scan = segments.last();
        long number = scan == null ? 0 : scan.segment.number;
        // Unregister the blank segments, since the new segment may replace one of them.
        IdentityFile.Content counted = content.with(next, number);
        if (source == RecoverySource.SNAPSHOT || snapshotCoversSuspects) {
            counted = counted.withBase(); // older versions must not read the records that follow
        }
        if (newCluster != null) {
            ForcedClusterRecord inProgress = counted.forcedCluster();
            boolean resuming = inProgress != null && !inProgress.completed();
            counted =
                    counted.withForcedCluster(resuming ? old.clusterId() : newCluster.clusterId());
        }
        identity.write(counted, 1 - place);
    }

    private long rewriteVote(MetadataBlock vote, HardState hardState) throws IOException {
        long watermark = VoteFile.Content.decode(vote.body()).watermark();
        VoteFile.Content content = new VoteFile.Content(hardState, watermark);
        DualCopyFile.Contents text = VoteFile.toContents(storageId(), vote.sequence() + 1, content);
        DualCopyFile.rewrite(disk, VoteFile.FILE, 1 - vote.copy(), text);
        return text.sequence();
    }

    /**
     * How the last segment is divided into records that stay and records that are copied to the new
     * segment.
     *
     * @param bytes the disk bytes that stay in use in the old file; 0 if it is deleted
     */
    private record TailSplit(
            List<WalReplayer.KeptRecord> toCopy, ChainPosition before, long bytes) {}

    /**
     * Divides the last segment. A short one is copied entirely, so that restarts do not each leave
     * a file.
     */
    private TailSplit splitLastSegment() {
        List<WalReplayer.KeptRecord> all = tail.kept();
        int proven = 0;
        while (proven < all.size() && all.get(proven).ordinal() <= replay.durableWatermark()) {
            proven++;
        }
        WalSegmentScan scan = segments.last();
        int live = RecoverySegmentReader.end(all.subList(0, proven));
        // A damaged record cannot be copied.
        boolean intact =
                all.subList(0, proven).stream().allMatch(record -> record.header() != null);
        if (scan == null
                || proven == 0
                || (intact && live - scan.segment.recordsStart() <= limits.segmentBytes() / 4)) {
            return new TailSplit(all, lastSegmentStart, 0);
        }
        RecoverySegmentReader.indexRecords(entryIndex, boundaries, scan, all.subList(0, proven));
        WalReplayer.KeptRecord end = all.get(proven - 1);
        return new TailSplit(
                all.subList(proven, all.size()),
                new ChainPosition(end.ordinal(), end.chain()),
                FileLayout.align(live, FileLayout.BLOCK));
    }

    private List<RecoveryTailWriter.TailRecord> tailRecords(
            List<WalReplayer.KeptRecord> toCopy, long voteSequence) throws IOException {
        List<RecoveryTailWriter.TailRecord> items = new ArrayList<>();
        long epoch = identity.content().identity().bootEpoch();
        items.add(
                new RecoveryTailWriter.TailRecord(
                        WalRecordType.MARK, voteSequence, epoch, Bytes.EMPTY));
        WalSegmentScan scan = segments.last();
        for (WalReplayer.KeptRecord kept : toCopy) {
            Bytes payload = scan == null ? Bytes.EMPTY : kept.payload(scan);
            items.add(
                    new RecoveryTailWriter.TailRecord(
                            kept.type(), kept.index(), kept.term(), payload));
        }
        if (source == RecoverySource.SNAPSHOT && snapshot != null) {
            items.add(
                    new RecoveryTailWriter.TailRecord(
                            WalRecordType.RESET, snapshot.index(), snapshot.term(), Bytes.EMPTY));
        } else if (snapshotCoversSuspects) {
            items.add(
                    new RecoveryTailWriter.TailRecord(
                            WalRecordType.SUSPECT, replay.resendFrom(), 0, Bytes.EMPTY));
        } else if (tail.saveFromOffset() >= 0 && replay.resendFrom() <= replay.log().last()) {
            items.add(
                    new RecoveryTailWriter.TailRecord(
                            WalRecordType.SUSPECT, replay.resendFrom(), 0, Bytes.EMPTY));
        }
        return items;
    }

    /**
     * Returns the new segment, with its header written, under the temporary name. Reuses the first
     * preallocated segment if it is suitable, and keeps the next one in reserve.
     */
    private WalSegment prepareSegment(List<RecoveryTailWriter.TailRecord> items)
            throws IOException {
        WalSegment needed = RecoveryTailWriter.segmentFor(segments.highest() + 1, limits, items);
        WalSegment reused = null;
        for (WalSegment blank : segments.blank()) {
            if (!isAfterLastSegment(blank) || !blank.hasSameGeometry(needed)) {
                disk.delete(blank.file);
            } else if (reused == null) {
                reused = blank;
            } else if (blank.number == reused.number + 1) {
                // An fsync of the directory may have failed since the file was named, so rename it
                // again.
                disk.rename(blank.file, WalSegmentPreallocator.TMP_FILE);
                disk.rename(WalSegmentPreallocator.TMP_FILE, blank.file);
                reserve = blank;
            } else {
                disk.delete(blank.file);
            }
        }
        if (reused == null) {
            deletePartialSpare();
            needed.create(disk, RecoveryTailWriter.TMP_FILE, storageId());
            return needed;
        }
        disk.rename(reused.file, RecoveryTailWriter.TMP_FILE);
        // A crash must not bring the old name back while the records are half written.
        disk.forceDirectory();
        return reused;
    }

    /** Deletes a half-preallocated segment, whose space may be needed on a full disk. */
    private void deletePartialSpare() throws IOException {
        if (disk.list().contains(WalSegmentPreallocator.TMP_FILE)) {
            disk.delete(WalSegmentPreallocator.TMP_FILE);
        }
    }

    /** Whether {@code blank} comes after the last segment with records. */
    private boolean isAfterLastSegment(WalSegment blank) {
        WalSegmentScan scan = segments.last();
        return scan == null || blank.number > scan.segment.number;
    }

    private void deleteObsoleteFiles(TailSplit kept) throws IOException {
        List<String> files = disk.list();
        for (String file : segments.obsolete()) {
            disk.delete(file);
        }
        for (String file : files) {
            if (file.equals(WalSegmentPreallocator.TMP_FILE)
                    || (file.startsWith(SIDE_FILE_PREFIX) && file.endsWith(TMP))) {
                disk.delete(file);
            }
        }
        deleteOldSideFiles(files);
        WalSegmentScan scan = segments.last();
        if (scan != null && kept.bytes() == 0) {
            disk.delete(scan.segment.file);
        } else if (scan != null) {
            disk.truncate(scan.segment.file, kept.bytes());
            disk.force(scan.segment.file);
        }
        disk.forceDirectory();
    }
}
