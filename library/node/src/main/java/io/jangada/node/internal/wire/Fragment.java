package io.jangada.node.internal.wire;

import io.jangada.raft.Bytes;

/** One part of a command of {@code commandBytes} that is split over several log entries. */
public record Fragment(ProposalId id, int commandBytes, int offset, Bytes part)
        implements EntryContent {

    /** What a fragment adds to the size of its part in the log. */
    public static final int HEADER_BYTES = ProposalId.BYTES + 2 * Integer.BYTES;

    /** The offset of the next fragment. */
    public int end() {
        return offset + part.size();
    }
}
