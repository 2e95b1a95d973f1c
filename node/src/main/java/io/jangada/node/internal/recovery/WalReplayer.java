package io.jangada.node.internal.recovery;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.FindingCollector;
import io.jangada.node.internal.disk.RecoveryException;
import io.jangada.node.internal.wal.ChainPosition;
import io.jangada.node.internal.wal.RepairFiles;
import io.jangada.node.internal.wal.WalBase;
import io.jangada.node.internal.wal.WalRecordHeader;
import io.jangada.node.internal.wal.WalRecordIdentifier;
import io.jangada.node.internal.wal.WalRecordType;
import io.jangada.node.storage.DamagedEntry;
import io.jangada.node.storage.Finding;
import io.jangada.node.storage.Manifest;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Codec;
import io.jangada.raft.Entries;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.Sizes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Rebuilds the Raft log during recovery. It replays the records of all segments in ordinal order
 * and lets {@link RecoveryVerdict} decide about each one.
 */
public final class WalReplayer {
    private static final String AMBIGUOUS =
            "corruption in the last batch, which may or may not have been acknowledged: ";

    private static final String TORN =
            "torn write in the last batch, with no evidence of an fsync: ";

    /** The chained checksum after a corrupt record. Any record may follow it. */
    private static final int UNKNOWN_CHAIN = 0;

    private final boolean startedAlone;
    private final boolean forcingNewCluster;
    private final @Nullable Manifest snapshot;
    private final @Nullable Manifest newestManifest;
    private final FindingCollector findings;
    private long durableWatermark;

    private long lastOrdinal;
    private @Nullable WalSegmentScan lastSegment;
    private int chain;

    private final RepairFiles repairs;
    private final ReplayedDamage damage = new ReplayedDamage();

    /** Records before this ordinal may lack a name, because their entries were inferred. */
    private long inferredBefore;

    /** From this ordinal on, damage that the log needs ends the replay. */
    private long strictFrom = Long.MAX_VALUE;

    private long[] terms = new long[1024];
    private int[] sizes = new int[1024];
    private long base;
    private long baseTerm;
    private int count;
    private final TreeMap<Long, Members> configurations = new TreeMap<>();

    /** The entries from this index on are suspect until a leader resends them, damaged or not. */
    private long suspectFrom = Long.MAX_VALUE;

    private long bootEpoch;
    private long voteSequence;

    /**
     * Starts a replay at {@code begin}.
     *
     * @param startedAlone whether the cluster began with only this member
     * @param forcingNewCluster whether it is the only member from now on, whatever the log and
     *     snapshots say
     * @param snapshot the newest intact snapshot
     * @param newestManifest the newest readable manifest, whose configuration is valid even if its
     *     data is corrupt
     * @param begin where the log starts
     * @param durableWatermark an ordinal that is known to have been fsynced
     */
    WalReplayer(
            boolean startedAlone,
            boolean forcingNewCluster,
            @Nullable Manifest snapshot,
            @Nullable Manifest newestManifest,
            WalBase begin,
            long durableWatermark,
            RepairFiles repairs,
            FindingCollector findings) {
        this.repairs = repairs;
        this.startedAlone = startedAlone;
        this.forcingNewCluster = forcingNewCluster;
        this.snapshot = snapshot;
        this.newestManifest = newestManifest;
        this.durableWatermark = durableWatermark;
        this.findings = findings;
        this.lastOrdinal = begin.position().ordinal();
        this.chain = begin.position().chain();
        this.base = begin.index();
        this.baseTerm = begin.term();
        this.voteSequence = begin.voteSequence();
    }

    /**
     * A record that recovery keeps.
     *
     * @param chain the chained checksum including this record
     * @param size the entry's payload size; 0 if the record is not an entry
     * @param header null if the record is corrupt
     * @param offset the record's offset in its segment
     * @param end the offset after it
     */
    public record KeptRecord(
            long ordinal,
            WalRecordType type,
            long index,
            long term,
            int size,
            int chain,
            @Nullable WalRecordHeader header,
            int offset,
            int end) {
        /** The payload to write when the record is copied into a new segment. */
        public Bytes payload(WalSegmentScan scan) throws IOException {
            if (header != null) {
                return scan.payload(header);
            }
            if (type != WalRecordType.FAULTY) {
                return Bytes.EMPTY;
            }
            return Bytes.copyOf(ByteBuffer.allocate(4).putInt(size).flip());
        }
    }

    /**
     * The result of replaying the last segment.
     *
     * @param saveFromOffset the offset from which bytes must be saved in a side file; negative if
     *     there are none
     */
    public record ReplayedTail(List<KeptRecord> kept, int saveFromOffset) {}

    /** Notes that all records up to {@code ordinal} are known to have been fsynced. */
    void raiseWatermark(long ordinal) {
        durableWatermark = Math.max(durableWatermark, ordinal);
    }

    /**
     * Replays a segment up to ordinal {@code end}. A later segment proves that these records were
     * fsynced.
     */
    List<KeptRecord> replaySealed(WalSegmentScan scan, long end)
            throws IOException, RecoveryException {
        List<KeptRecord> kept = new ArrayList<>();
        while (lastOrdinal < end) {
            keepProven(scan, lastOrdinal + 1, end, kept);
        }
        return kept;
    }

    /** Replays the last segment up to its end or to a torn write. */
    ReplayedTail replayLast(WalSegmentScan scan) throws IOException, RecoveryException {
        List<KeptRecord> kept = new ArrayList<>();
        long end = Math.max(scan.lastOrdinal(), durableWatermark);
        int saveFromOffset = -1;
        while (lastOrdinal < end) {
            long ordinal = lastOrdinal + 1;
            boolean pastWatermark = ordinal > durableWatermark;
            switch (verdict(scan, ordinal, pastWatermark)) {
                case KEEP, REFUSE -> kept.add(keep(scan, ordinal, pastWatermark));
                case DAMAGED -> keepProven(scan, ordinal, durableWatermark, kept);
                case TRUNCATE -> {
                    warn(
                            Finding.Effect.TORN,
                            scan,
                            ordinal,
                            "torn tail that was never acknowledged: truncated");
                    return new ReplayedTail(kept, saveFromOffset);
                }
                case TRUNCATE_AND_SAVE -> {
                    String what = TornWriteDetector.isTorn(scan, ordinal) ? TORN : AMBIGUOUS;
                    warn(
                            Finding.Effect.ASIDE,
                            scan,
                            ordinal,
                            what + "truncated, with its bytes saved in a side file (aside-*)");
                    return new ReplayedTail(
                            kept,
                            saveFromOffset < 0
                                    ? WalRecordMetadata.offset(scan, ordinal)
                                    : saveFromOffset);
                }
                case SUSPECT -> {
                    saveFromOffset =
                            saveFromOffset < 0
                                    ? WalRecordMetadata.offset(scan, ordinal)
                                    : saveFromOffset;
                    KeptRecord placeholder = keepAsSuspect(scan, ordinal);
                    if (placeholder == null) {
                        return new ReplayedTail(kept, saveFromOffset);
                    }
                    kept.add(placeholder);
                }
            }
        }
        return new ReplayedTail(kept, saveFromOffset);
    }

    private RecoveryVerdict verdict(WalSegmentScan scan, long ordinal, boolean pastWatermark)
            throws RecoveryException {
        WalSegmentScan.ScannedRecord found = scan.find(ordinal);
        boolean doubtful = pastWatermark && (found == null || !found.intact());
        return RecoveryVerdict.of(
                found != null,
                found != null && found.intact(),
                scan.hasIdentifierFrom(ordinal),
                found != null && continuesChain(found.header()),
                pastWatermark,
                doubtful && TornWriteDetector.isTorn(scan, ordinal),
                doubtful && isAlone(scan, ordinal));
    }

    /**
     * The MARK that recovery wrote after a corrupt record stays valid if that is readable again.
     */
    private boolean continuesChain(WalRecordHeader header) {
        return header.previousChain() == chain
                || chain == UNKNOWN_CHAIN
                || (header.previousChain() == UNKNOWN_CHAIN && header.type() == WalRecordType.MARK);
    }

    /**
     * Whether this member is the only voter when record {@code ordinal} is corrupt. If there is a
     * learner and the record may have been a configuration, it may have promoted the learner, so
     * the answer is no.
     */
    private boolean isAlone(WalSegmentScan scan, long ordinal) throws RecoveryException {
        Members members = members();
        WalRecordMetadata metadata = WalRecordMetadata.of(scan, ordinal);
        boolean harmless = metadata != null && metadata.type() != WalRecordType.CONFIGURATION;
        return isAlone()
                && (forcingNewCluster
                        || members == null
                        || members.learners().isEmpty()
                        || harmless);
    }

    /** The latest configuration; null if that is the initial one. */
    public @Nullable Members members() throws RecoveryException {
        Map.Entry<Long, Members> latest = configurations.lastEntry();
        if (newestManifest != null
                && (latest == null || latest.getKey() <= newestManifest.index())) {
            return decode(newestManifest.members(), "snapshot " + newestManifest.index());
        }
        return latest == null ? null : latest.getValue();
    }

    /** Whether the compacted entries may have held a configuration that no snapshot records. */
    boolean mayHideConfiguration() {
        return base > 0
                && configurations.isEmpty()
                && (newestManifest == null || newestManifest.index() < base);
    }

    private static Members decode(Bytes bytes, String where) throws RecoveryException {
        try {
            return Codec.decodeMembers(bytes);
        } catch (Malformed malformed) {
            throw new RecoveryException(
                    where + ": malformed cluster configuration: " + malformed.getMessage());
        }
    }

    private KeptRecord keep(WalSegmentScan scan, long ordinal, boolean pastWatermark)
            throws IOException, RecoveryException {
        WalSegmentScan.ScannedRecord found = scan.find(ordinal);
        if (found == null || verdict(scan, ordinal, pastWatermark) != RecoveryVerdict.KEEP) {
            throw new RecoveryException(
                    describe(scan, ordinal) + ": corrupt or missing, although it had been fsynced");
        }
        WalRecordHeader header = found.header();
        WalRecordIdentifier identifier = scan.identifier(ordinal);
        if (identifier == null) {
            warn(
                    Finding.Effect.IGNORED,
                    scan,
                    ordinal,
                    "its identifier is missing, but the record is intact");
        } else if (!identifier.describes(header)) {
            throw new RecoveryException(
                    describe(scan, ordinal) + ": its identifier describes a different record");
        }
        chain = FileLayout.chain(header.crc(), found.payloadCrc());

        int size = header.type().isEntry() ? header.length() : 0;
        if (header.type() == WalRecordType.FAULTY) {
            size = header.length() == 4 ? found.firstOrdinal() : 0;
        }
        KeptRecord kept =
                new KeptRecord(
                        ordinal,
                        header.type(),
                        header.index(),
                        header.term(),
                        size,
                        chain,
                        header,
                        header.offset(),
                        header.end());
        apply(scan, kept);
        if (kept.type() == WalRecordType.FAULTY) {
            damage.addPlaceholder(toHole(kept, null, false, describe(scan, ordinal)));
        }
        if (kept.type() == WalRecordType.CONFIGURATION) {
            configurations.put(kept.index(), decode(kept.payload(scan), describe(scan, ordinal)));
        }
        return kept;
    }

    /**
     * Keeps the index and term of a corrupt record; returns null, keeping nothing, if they are
     * unknown too.
     */
    private @Nullable KeptRecord keepAsSuspect(WalSegmentScan scan, long ordinal)
            throws RecoveryException {
        WalRecordMetadata metadata = WalRecordMetadata.of(scan, ordinal);
        if (metadata == null) {
            // Mark the previous entry as suspect instead, so that a leader resends from there.
            suspectFrom = Math.min(suspectFrom, Math.max(base + 1, lastIndex()));
            warn(
                    Finding.Effect.SUSPECT,
                    scan,
                    ordinal,
                    AMBIGUOUS + "its index and term are lost, so the log ends before it");
            return null;
        }
        warn(
                Finding.Effect.SUSPECT,
                scan,
                ordinal,
                AMBIGUOUS + "kept as suspect until a leader sends it again");
        boolean entry = metadata.type().isEntry();
        WalRecordType type = entry ? WalRecordType.FAULTY : metadata.type();
        int size = entry && metadata.type() != WalRecordType.FAULTY ? metadata.length() : 0;
        KeptRecord kept =
                new KeptRecord(
                        ordinal,
                        type,
                        metadata.index(),
                        metadata.term(),
                        size,
                        UNKNOWN_CHAIN,
                        null,
                        metadata.offset(),
                        metadata.end());
        apply(scan, kept);
        damage.addPlaceholder(toHole(kept, null, false, describe(scan, ordinal)));
        chain = UNKNOWN_CHAIN;
        return kept;
    }

    /**
     * Keeps a record that is known to have been fsynced, as are all up to {@code provenOrdinal}.
     */
    private void keepProven(
            WalSegmentScan scan, long ordinal, long provenOrdinal, List<KeptRecord> kept)
            throws IOException, RecoveryException {
        if (verdict(scan, ordinal, false) != RecoveryVerdict.DAMAGED) {
            kept.add(keep(scan, ordinal, false));
            return;
        }
        String where = describe(scan, ordinal);
        WalRecordMetadata metadata = WalRecordMetadata.of(scan, ordinal);
        if (metadata != null) {
            kept.add(keepDamaged(scan, ordinal, metadata, metadata.type(), where));
            return;
        }
        int offset = kept.isEmpty() ? scan.segment.recordsStart() : kept.getLast().end();
        if (ordinal >= inferredBefore) {
            UnnamedRecords unnamed =
                    UnnamedRecords.infer(
                            scan, ordinal, provenOrdinal, lastIndex(), termAt(lastIndex()));
            if (unnamed == null || ordinal >= strictFrom) {
                throw notReplayable(where);
            }
            inferredBefore = unnamed.nextOrdinal();
            while (lastIndex() < unnamed.lastIndex()) {
                WalRecordMetadata entry =
                        new WalRecordMetadata(
                                WalRecordType.COMMAND,
                                lastIndex() + 1,
                                termAt(lastIndex()),
                                0,
                                offset);
                kept.add(keepDamaged(scan, ordinal, entry, null, where));
            }
        }
        // What else the record held has no effect on the log.
        WalRecordMetadata nothing = new WalRecordMetadata(WalRecordType.MARK, 0, 0, 0, offset);
        kept.add(keepDamaged(scan, ordinal, nothing, null, where));
    }

    /**
     * Applies what is known of a corrupt record.
     *
     * @param knownType null if {@code metadata} was inferred, so that its type and size are made up
     */
    private KeptRecord keepDamaged(
            WalSegmentScan scan,
            long ordinal,
            WalRecordMetadata metadata,
            @Nullable WalRecordType knownType,
            String where)
            throws RecoveryException {
        boolean placeholder = metadata.type() == WalRecordType.FAULTY;
        if (ordinal >= strictFrom
                && metadata.type().kind() != null
                && metadata.index() > snapshotIndex()
                && repairedCopy(metadata.index(), metadata.term()) == null) {
            throw notReplayable(where);
        }
        KeptRecord kept =
                new KeptRecord(
                        ordinal,
                        metadata.type(),
                        metadata.index(),
                        metadata.term(),
                        metadata.type().kind() == null ? 0 : metadata.length(),
                        UNKNOWN_CHAIN,
                        null,
                        metadata.offset(),
                        knownType == null ? metadata.offset() : metadata.end());
        apply(scan, kept);
        chain = UNKNOWN_CHAIN;
        ReplayedDamage.Hole hole = toHole(kept, knownType, !placeholder, where);
        if (placeholder) {
            damage.addPlaceholder(hole);
        } else {
            damage.addHole(hole);
        }
        return kept;
    }

    private static RecoveryException notReplayable(String where) {
        return new RecoveryException(where + ": corrupt or missing, although it had been fsynced");
    }

    /**
     * Describes a corrupt record that was just applied. A repaired copy takes its entry's place.
     */
    private ReplayedDamage.Hole toHole(
            KeptRecord kept, @Nullable WalRecordType knownType, boolean wasDurable, String where)
            throws RecoveryException {
        DamagedEntry entry = null;
        if (kept.type().isEntry()) {
            Payload copy = repairedCopy(kept.index(), kept.term());
            if (copy == null) {
                boolean mayBeConfiguration =
                        knownType != WalRecordType.COMMAND && knownType != WalRecordType.NO_OP;
                entry =
                        new DamagedEntry(
                                kept.index(), kept.term(), wasDurable, mayBeConfiguration, where);
            } else {
                sizes[(int) (kept.index() - base) - 1] = copy.size();
                if (copy.kind() == Payload.Kind.CONFIGURATION) {
                    configurations.put(kept.index(), decode(copy.bytes(), where));
                }
            }
        }
        return new ReplayedDamage.Hole(kept.ordinal(), knownType, entry, where);
    }

    private @Nullable Payload repairedCopy(long index, long term) {
        RepairFiles.Entry copy = repairs.read(index, false);
        return copy != null && copy.term() == term ? copy.payload() : null;
    }

    private void apply(WalSegmentScan scan, KeptRecord kept) throws RecoveryException {
        switch (kept.type()) {
            case NO_OP, COMMAND, CONFIGURATION, FAULTY -> {
                if (kept.index() <= lastIndex()) {
                    replaceSuspect(scan, kept);
                } else {
                    add(scan, kept);
                }
            }

            case TRUNCATE -> {
                require(scan, kept, kept.index() >= base && kept.index() <= lastIndex());
                truncateAfter(kept.index());
            }
            case MARK -> {
                bootEpoch = Math.max(bootEpoch, kept.term());
                voteSequence = Math.max(voteSequence, kept.index());
            }
            // A later SUSPECT record may name a higher index if a snapshot covers the entries
            // between.
            case SUSPECT ->
                    suspectFrom = kept.index() > lastIndex() ? Long.MAX_VALUE : kept.index();
            case RESET -> {
                require(scan, kept, kept.index() > 0 && kept.term() > 0);
                count = 0;
                configurations.clear();
                damage.truncateAfter(0);
                base = kept.index();
                baseTerm = kept.term();
                suspectFrom = Long.MAX_VALUE;
            }
        }
        lastOrdinal = kept.ordinal();
        lastSegment = scan;
    }

    /** Truncates the log so that it ends at {@code index}. */
    public void truncateAfter(long index) {
        count = (int) (index - base);
        configurations.tailMap(index, false).clear();
        damage.truncateAfter(index);
        suspectFrom = suspectFrom > lastIndex() ? Long.MAX_VALUE : suspectFrom;
    }

    private void add(WalSegmentScan scan, KeptRecord kept) throws RecoveryException {
        long before = count == 0 ? Math.max(1, baseTerm) : terms[count - 1];
        boolean continues = kept.index() == lastIndex() + 1 && kept.term() >= before;
        require(scan, kept, continues && kept.size() >= 0);
        add(kept.term(), kept.size());
    }

    /** Appends a configuration entry whose payload has {@code size} bytes. */
    public void appendConfiguration(long term, Members members, int size) {
        add(term, size);
        configurations.put(lastIndex(), members);
    }

    private void add(long term, int size) {
        if (count == terms.length) {
            terms = Arrays.copyOf(terms, 2 * count);
            sizes = Arrays.copyOf(sizes, 2 * count);
        }
        terms[count] = term;
        sizes[count] = size;
        count++;
    }

    /** Applies a leader's resend of the first suspect entry; the entries after it stay suspect. */
    private void replaceSuspect(WalSegmentScan scan, KeptRecord kept) throws RecoveryException {
        require(scan, kept, kept.index() <= suspectFrom && kept.index() > base);
        int at = (int) (kept.index() - base) - 1;
        require(scan, kept, kept.term() == terms[at]);
        sizes[at] = kept.size();
        damage.onReplaced(kept.index());
        suspectFrom = kept.index() < lastIndex() ? kept.index() + 1 : Long.MAX_VALUE;
    }

    private void require(WalSegmentScan scan, KeptRecord kept, boolean condition)
            throws RecoveryException {
        if (!condition) {
            throw new RecoveryException(
                    describe(scan, kept.ordinal())
                            + ": does not continue a log that ends at index "
                            + lastIndex());
        }
    }

    private void warn(Finding.Effect effect, WalSegmentScan scan, long ordinal, String what) {
        findings.add(effect, describe(scan, ordinal) + ": " + what);
    }

    /** Describes a record for a message: file, offset and index. */
    private String describe(WalSegmentScan scan, long ordinal) {
        WalRecordMetadata metadata = WalRecordMetadata.of(scan, ordinal);
        if (metadata == null) {
            // A record before this segment's first was at the end of the previous one.
            WalSegmentScan holder =
                    lastSegment != null && ordinal < scan.firstOrdinal() ? lastSegment : scan;
            return "%s at offset %d: record %d, after entry %d"
                    .formatted(
                            holder.segment.file,
                            WalRecordMetadata.offset(holder, ordinal),
                            ordinal,
                            lastIndex());
        }
        return "%s at offset %d: record %d, %s with index %d and term %d"
                .formatted(
                        scan.segment.file,
                        metadata.offset(),
                        ordinal,
                        metadata.type(),
                        metadata.index(),
                        metadata.term());
    }

    /** The ordinal of the last kept record. */
    public long lastOrdinal() {
        return lastOrdinal;
    }

    /** The segment of the last kept record; null if none was kept. */
    public @Nullable WalSegmentScan lastSegment() {
        return lastSegment;
    }

    /** Takes the checksum chain from the next record, if a corrupt record has left it unknown. */
    void recoverChain(WalSegmentScan next) {
        WalSegmentScan.ScannedRecord found = next.find(lastOrdinal + 1);
        if (chain == UNKNOWN_CHAIN && found != null) {
            chain = found.header().previousChain();
        }
    }

    ChainPosition position() {
        return new ChainPosition(lastOrdinal, chain);
    }

    /** The highest ordinal that is known to have been fsynced. */
    public long durableWatermark() {
        return durableWatermark;
    }

    public long bootEpoch() {
        return bootEpoch;
    }

    /** The highest vote file sequence number that the log records. */
    public long voteSequence() {
        return voteSequence;
    }

    public Entries log() {
        return Entries.of(
                        base + 1,
                        Arrays.copyOf(terms, count),
                        Sizes.of(Arrays.copyOf(sizes, count)))
                .with(configurations);
    }

    /** The term of the last compacted entry; 0 if there is none. */
    public long prevTerm() {
        return baseTerm;
    }

    /** Empties the log; it continues after {@code snapshot}. */
    public void reset(Manifest snapshot) {
        base = snapshot.index();
        baseTerm = snapshot.term();
        count = 0;
        damage.truncateAfter(0);
        configurations.clear();
        suspectFrom = Long.MAX_VALUE;
    }

    /**
     * Stops suspecting the entries that {@code snapshot} covers; returns whether there were any.
     */
    public boolean clearSuspicionUpTo(Manifest snapshot) {
        boolean suspect = suspectFrom <= snapshot.index() && suspectFrom <= lastIndex();
        if (suspect) {
            suspectFrom = snapshot.index() < lastIndex() ? snapshot.index() + 1 : Long.MAX_VALUE;
        }
        return suspect;
    }

    /** Starts the log after the last damaged entry that {@code covering} includes, if any. */
    void dropDamageUpTo(@Nullable Manifest covering) {
        long last =
                covering != null && continuesFrom(covering) ? damage.dropUpTo(covering.index()) : 0;
        if (last > base) {
            int dropped = (int) (last - base);
            baseTerm = termAt(last);
            base = last;
            count -= dropped;
            System.arraycopy(terms, dropped, terms, 0, count);
            System.arraycopy(sizes, dropped, sizes, 0, count);
            configurations.headMap(last, true).clear();
        }
    }

    /** From {@code ordinal} on, a damaged entry that no snapshot covers ends the replay. */
    void refuseDamageFrom(long ordinal) {
        strictFrom = Math.min(strictFrom, ordinal);
    }

    /** The first fsynced record whose entry the log needs and lacks; null if there is none. */
    ReplayedDamage.@Nullable Hole firstHole() {
        return damage.firstHoleAfter(snapshotIndex());
    }

    /** Whether another member may have a copy of a damaged entry. A learner may. */
    boolean mayHavePeers() throws RecoveryException {
        Members members = members();
        return !forcingNewCluster
                && (!isAlone() || (members != null && !members.learners().isEmpty()));
    }

    /** Whether a damaged entry may be a later configuration than {@link #members}. */
    boolean mayLackConfiguration() {
        return damage.after(latestConfigurationIndex()).stream()
                .anyMatch(DamagedEntry::mayBeConfiguration);
    }

    private long latestConfigurationIndex() {
        long inLog = configurations.isEmpty() ? 0 : configurations.lastKey();
        return newestManifest == null ? inLog : Math.max(inLog, newestManifest.index());
    }

    /** The damaged entries that no snapshot covers. */
    public List<DamagedEntry> damagedEntries() {
        return damage.after(snapshotIndex());
    }

    void reportDamage(FindingCollector to) {
        damage.report(snapshotIndex(), to);
    }

    /** Whether the log holds the last entry of {@code manifest}, or starts directly after it. */
    boolean continuesFrom(Manifest manifest) {
        long index = manifest.index();
        return index >= base && index <= lastIndex() && termAt(index) == manifest.term();
    }

    private long snapshotIndex() {
        return snapshot == null ? 0 : snapshot.index();
    }

    private long termAt(long index) {
        return index == base ? baseTerm : terms[(int) (index - base) - 1];
    }

    /** Whether this member is known to be the only voter. */
    private boolean isAlone() throws RecoveryException {
        if (forcingNewCluster || mayHideConfiguration()) {
            return forcingNewCluster;
        }
        if (damage.hasConfigurationAfter(latestConfigurationIndex())) {
            return false;
        }
        Members members = members();
        if (members == null || members.voters().isEmpty()) {
            return startedAlone;
        }
        return members.voters().size() == 1 && !members.isJoint();
    }

    /** Decides whether the member continues from this log or from the newest snapshot. */
    public RecoverySource chooseSource() throws RecoveryException {
        if (snapshot == null) {
            return RecoverySource.of(false, base > 0, false, false, false, false, isAlone());
        }
        long index = snapshot.index();
        boolean reaches = index >= base && index <= lastIndex();
        boolean first = index == base;
        boolean same =
                reaches && snapshot.term() == (first ? baseTerm : terms[(int) (index - base) - 1]);
        return RecoverySource.of(true, base > 0, index < base, reaches, same, first, isAlone());
    }

    /** The last index of the log. */
    private long lastIndex() {
        return base + count;
    }

    /** The first suspect index, or the index after the end of the log. */
    public long suspectFrom() {
        return Math.min(resendFrom(), damage.firstAfter(snapshotIndex()));
    }

    /** Like {@link #suspectFrom}, without the entries that an intact copy would repair. */
    public long resendFrom() {
        return Math.min(suspectFrom, lastIndex() + 1);
    }
}
