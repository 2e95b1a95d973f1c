package io.jangada.node.internal.wal;

/**
 * The point where the write-ahead log starts after compaction. Recovery replays from here and
 * ignores earlier segments.
 *
 * @param segment number of the first retained segment, which a later one may have replaced since; 0
 *     if no segment was deleted
 * @param index index of the last entry before that segment; 0 if there is none
 * @param term term of that entry
 * @param position position of the last record before that segment
 * @param voteSequence the vote file's sequence number at compaction, kept because the MARK records
 *     that held it may be deleted
 */
public record WalBase(
        long segment, long index, long term, ChainPosition position, long voteSequence) {
    public static final WalBase NONE = new WalBase(0, 0, 0, new ChainPosition(0, 0), 0);
}
