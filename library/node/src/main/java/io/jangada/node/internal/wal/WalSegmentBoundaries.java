package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FileLayout;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the last index and term of the log at the start of each segment, to decide which segments
 * compaction may delete. Replay can start at such a boundary unless a later record changes an entry
 * before it.
 *
 * <p>Synchronized because several threads share it; each holds the lock only briefly.
 */
public final class WalSegmentBoundaries {
    private static final long NEVER = Long.MAX_VALUE;

    /** The term of the last entry after a truncation, which the TRUNCATE record does not store. */
    private static final long UNKNOWN_TERM = -1;

    private final List<Boundary> boundaries = new ArrayList<>();

    /** How many boundaries precede the last RESET. No later record can affect those. */
    private int countBeforeReset;

    private long index;
    private long term;

    public WalSegmentBoundaries(WalBase base) {
        this.index = base.index();
        this.term = base.term();
    }

    /** The boundary between segment {@code number} and the one before it. */
    private static final class Boundary {
        final long number;
        final ChainPosition position;
        final long index;
        final long term;

        /**
         * Compacting up to this index frees all earlier segments: their entries are at or below it,
         * or obsolete.
         */
        long compactableAt;

        /** Disk bytes used by the segment; 0 while it is the active one. */
        long bytes;

        Boundary(long number, ChainPosition position, long index, long term) {
            this.number = number;
            this.position = position;
            this.index = index;
            this.term = term;
            this.compactableAt = term == UNKNOWN_TERM ? NEVER : index;
        }
    }

    /**
     * Notes that segment {@code number} starts after {@code position}. If no record was added since
     * the previous boundary, the new one replaces it.
     *
     * @param bytesBefore disk bytes used by the previous segment
     */
    public synchronized void beginSegment(long number, ChainPosition position, long bytesBefore) {
        if (!boundaries.isEmpty()) {
            Boundary before = boundaries.getLast();
            before.bytes = bytesBefore;
            if (before.position.ordinal() == position.ordinal()) {
                boundaries.removeLast();
                countBeforeReset = Math.min(countBeforeReset, boundaries.size());
            }
        }
        boundaries.add(new Boundary(number, position, index, term));
    }

    /**
     * Adds one durable record, or the entries from {@code recordIndex} to {@code last}. Records
     * must come in ordinal order.
     *
     * @param recordTerm that of the last record
     */
    public synchronized void add(WalRecordType type, long recordIndex, long last, long recordTerm) {
        switch (type) {
            case NO_OP, COMMAND, CONFIGURATION, FAULTY -> {
                if (recordIndex <= index) {
                    invalidateFrom(recordIndex); // a suspect entry that the leader resent
                }
                if (last > index) {
                    index = last;
                    term = recordTerm;
                }
            }
            case TRUNCATE -> {
                invalidateFrom(recordIndex + 1);
                term = recordIndex == index ? term : UNKNOWN_TERM;
                index = recordIndex;
            }
            case SUSPECT -> invalidateFrom(recordIndex);
            case RESET -> {
                for (Boundary boundary : boundaries) {
                    boundary.compactableAt =
                            boundary.compactableAt == NEVER
                                    ? NEVER
                                    : Math.min(boundary.compactableAt, recordIndex);
                }
                countBeforeReset = boundaries.size();
                index = recordIndex;
                term = recordTerm;
            }
            case MARK -> {}
        }
    }

    /**
     * A record changed the log at index {@code recordIndex}, so replay can no longer start at a
     * boundary from there on.
     */
    private void invalidateFrom(long recordIndex) {
        for (int i = boundaries.size() - 1; i >= countBeforeReset; i--) {
            Boundary boundary = boundaries.get(i);
            if (boundary.index >= recordIndex) {
                boundary.compactableAt = NEVER;
            }
        }
    }

    /**
     * The latest start of the log that compacting up to {@code upTo} allows; null if that frees no
     * segment.
     */
    synchronized @Nullable WalBase compactionBase(long upTo, long voteSequence) {
        Boundary boundary = lastUpTo(upTo);
        return boundary == null
                ? null
                : new WalBase(
                        boundary.number,
                        boundary.index,
                        boundary.term,
                        boundary.position,
                        voteSequence);
    }

    /** Whether a snapshot has replaced entries of the segments that remain. */
    public synchronized boolean hasReset() {
        return countBeforeReset > 0;
    }

    /** See {@code WriteAheadLog.segmentBoundary}. */
    public synchronized long boundaryIndex(long upTo) {
        Boundary boundary = lastUpTo(upTo);
        return boundary == null ? 0 : boundary.compactableAt;
    }

    private @Nullable Boundary lastUpTo(long upTo) {
        for (int i = boundaries.size() - 1; i > 0; i--) {
            Boundary boundary = boundaries.get(i);
            if (boundary.compactableAt <= upTo) {
                return boundary;
            }
        }
        return null;
    }

    /** Drops the segments before number {@code first} and returns their file names. */
    synchronized List<String> dropSegmentsBefore(long first) {
        List<String> files = new ArrayList<>();
        while (boundaries.getFirst().number < first) {
            files.add(FileLayout.segmentFile(boundaries.removeFirst().number));
            countBeforeReset = Math.max(0, countBeforeReset - 1);
        }
        return files;
    }

    /** Disk bytes used by all segments except the active one. */
    public synchronized long bytes() {
        long bytes = 0;
        for (var boundary : boundaries) {
            bytes += boundary.bytes;
        }
        return bytes;
    }
}
