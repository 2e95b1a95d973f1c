package io.jangada.node.internal.recovery;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.MetadataBlock;
import io.jangada.node.internal.disk.RecoveryException;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.internal.wal.WalBase;
import io.jangada.node.internal.wal.WalRecordHeader;
import io.jangada.node.internal.wal.WalRecordIdentifier;
import io.jangada.node.internal.wal.WalRecordType;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Manifest;
import io.jangada.raft.Codec;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Scans the records beyond the corruption that stopped a replay, to report which entries and
 * configurations would be lost. The results are for inspection and repair only and never enter the
 * log.
 */
public final class LostRecordScanner {
    /** The last replayed ordinal, and the highest ordinal known to have been fsynced. */
    private final long lastReplayedOrdinal;

    private long durableWatermark;

    /**
     * The last index of the newest snapshot, even a corrupt one: its manifest has the configuration
     * up to there.
     */
    private final long snapshotIndex;

    /**
     * The ordinals after {@link #lastReplayedOrdinal} for which at least the record type is known.
     */
    private final BitSet seen = new BitSet();

    /** Whether records may have been lost without a trace. */
    private boolean mayHaveLostRecords;

    /** The highest index of an entry; 0 if there is none. */
    private long lastIndex;

    /**
     * The ordinals of the latest readable configuration, and of the latest one, readable or not.
     */
    private long readableConfigurationOrdinal;

    private long latestConfigurationOrdinal;
    private @Nullable Members members;

    private LostRecordScanner(WalReplayer replay, @Nullable Manifest newestManifest)
            throws RecoveryException {
        this.lastReplayedOrdinal = replay.lastOrdinal();
        this.durableWatermark = replay.durableWatermark();
        this.snapshotIndex = newestManifest == null ? 0 : newestManifest.index();
        this.readableConfigurationOrdinal = lastReplayedOrdinal;
        this.latestConfigurationOrdinal = lastReplayedOrdinal;
        this.members = replay.members();
    }

    /**
     * Scans the segments among {@code files}, including those that an interrupted repair renamed.
     *
     * @param reader a reader that has replayed as far as it can
     * @param logComplete whether the replay reached the end of the log, so that nothing can be
     *     missing
     */
    public static LostRecordScanner of(
            Disk disk, List<String> files, RecoveryReader reader, boolean logComplete)
            throws IOException, RecoveryException {
        WalReplayer replay = reader.replay();
        LostRecordScanner scanner =
                new LostRecordScanner(replay, reader.snapshotInventory().newestManifest);
        WalBase base = reader.identity().base();
        WalSegmentScan lastSegment = replay.lastSegment();
        long first = Math.max(1, lastSegment == null ? base.segment() : lastSegment.segment.number);
        Set<Long> read = new TreeSet<>();
        long highest = reader.identity().content().lastSegment();
        for (String file : files) {
            Long number = FileLayout.segmentNumber(file);
            number = number == null ? unfinishedSegmentNumber(file, reader) : number;
            if (number != null && number >= first) {
                scanner.read(disk, reader.identity().content().storageId(), file, number);
                read.add(number);
                highest = Math.max(highest, number);
            }
        }
        for (long number = first; number <= highest; number++) {
            scanner.mayHaveLostRecords |= !read.contains(number);
        }
        scanner.mayHaveLostRecords |= scanner.hasGap();
        scanner.mayHaveLostRecords =
                (scanner.mayHaveLostRecords && !logComplete)
                        || replay.mayHideConfiguration()
                        || (logComplete && replay.mayLackConfiguration());
        return scanner;
    }

    private void read(Disk disk, StorageId storageId, String file, long number) throws IOException {
        WalSegmentScan scan;
        try {
            scan =
                    WalSegmentScan.read(
                            disk,
                            WalSegmentScan.readHeader(disk, file, number, storageId),
                            storageId,
                            lastReplayedOrdinal + 1);
        } catch (RecoveryException | MetadataBlock.NewerFormatException unreadable) {
            mayHaveLostRecords = true; // without its header the segment cannot be parsed
            return;
        }
        mayHaveLostRecords |= scan.mayHaveLostRecords();
        durableWatermark = Math.max(durableWatermark, scan.durableOrdinal());
        for (WalRecordIdentifier found : scan.identifiers) {
            addRecord(found.type(), found.ordinal(), found.index());
        }
        for (WalSegmentScan.ScannedRecord found : scan.records) {
            WalRecordHeader header = found.header();
            addRecord(header.type(), header.ordinal(), header.index());
            if (isLaterConfiguration(
                            header.type(),
                            header.ordinal(),
                            header.index(),
                            readableConfigurationOrdinal)
                    && found.intact()) {
                try {
                    members = Codec.decodeMembers(scan.payload(header));
                    readableConfigurationOrdinal = header.ordinal();
                } catch (Malformed malformed) {
                    latestConfigurationOrdinal =
                            Math.max(
                                    latestConfigurationOrdinal,
                                    header.ordinal()); // counts as an unreadable configuration
                }
            }
        }
    }

    /** Whether the record is a configuration after ordinal {@code than} that no snapshot covers. */
    private boolean isLaterConfiguration(WalRecordType type, long ordinal, long index, long than) {
        return type == WalRecordType.CONFIGURATION && ordinal > than && index > snapshotIndex;
    }

    private void addRecord(WalRecordType type, long ordinal, long index) {
        lastIndex = type.isEntry() ? Math.max(lastIndex, index) : lastIndex;
        latestConfigurationOrdinal =
                isLaterConfiguration(type, ordinal, index, latestConfigurationOrdinal)
                        ? ordinal
                        : latestConfigurationOrdinal;
        if (ordinal > lastReplayedOrdinal && ordinal - lastReplayedOrdinal < Integer.MAX_VALUE) {
            seen.set((int) (ordinal - lastReplayedOrdinal));
        }
    }

    /** Whether a record between the end of the replay and the last known one has left no trace. */
    private boolean hasGap() {
        long end = Math.max(durableWatermark - lastReplayedOrdinal, seen.length() - 1L);
        return seen.nextClearBit(1) <= end;
    }

    public long lastIndex() {
        return lastIndex;
    }

    /** The latest configuration that can be read; null if there is none. */
    public @Nullable Members members() {
        return members;
    }

    /** Whether a later configuration exists, or may exist, that cannot be read. */
    public boolean mayHideConfiguration() {
        return mayHaveLostRecords || latestConfigurationOrdinal > readableConfigurationOrdinal;
    }

    /**
     * The part of a discarded file's name that identifies this repair: the identity file's sequence
     * number, which changes only in the repair's last step.
     */
    public static String repairTag(RecoveryReader reader) {
        return "%x-".formatted(reader.identityBlock().sequence());
    }

    /** The segment number of {@code file} if an unfinished repair renamed it; otherwise null. */
    private static @Nullable Long unfinishedSegmentNumber(String file, RecoveryReader reader) {
        int at = file.indexOf('-', FileLayout.DISCARDED_PREFIX.length());
        boolean tagged =
                file.startsWith(FileLayout.DISCARDED_PREFIX)
                        && at > 0
                        && file.startsWith(repairTag(reader), at + 1);
        return tagged
                ? FileLayout.segmentNumber(file.substring(at + 1 + repairTag(reader).length()))
                : null;
    }
}
