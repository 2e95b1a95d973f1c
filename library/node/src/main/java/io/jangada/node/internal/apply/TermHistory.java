package io.jangada.node.internal.apply;

import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The terms of the applied entries, also of those that were compacted. Immutable.
 *
 * @param starts those of the last {@value #TERMS_MAX} terms, oldest first
 */
public record TermHistory(List<Start> starts) {
    /** The cluster version from which members keep it. */
    public static final int CLUSTER_VERSION = 5;

    static final int TERMS_MAX = 4096;
    static final TermHistory NONE = new TermHistory(List.of());

    private static final int START_BYTES = 4 * Long.BYTES;

    /**
     * The first known entry of a term, and its first proposal, which tells two elections in that
     * term apart.
     *
     * @param fingerprint the proposal's {@link EntryCodec#fingerprint}; 0 if the term has none
     */
    public record Start(long index, long term, long proposalIndex, long fingerprint) {
        public static final Start UNKNOWN = new Start(0, 0, 0, 0);
    }

    public TermHistory {
        starts = List.copyOf(starts.subList(Math.max(0, starts.size() - TERMS_MAX), starts.size()));
    }

    /** Returns the history that includes the next applied entry. */
    TermHistory after(long index, long term, Payload payload) {
        Start last = starts.isEmpty() ? Start.UNKNOWN : starts.getLast();
        if (last.term() == term
                && (last.fingerprint() != 0 || EntryCodec.fingerprint(payload) == 0)) {
            return this;
        }
        List<Start> next = new ArrayList<>(starts);
        long first = last.term() == term ? next.removeLast().index() : index;
        long fingerprint = EntryCodec.fingerprint(payload);
        next.add(new Start(first, term, fingerprint == 0 ? 0 : index, fingerprint));
        return new TermHistory(next);
    }

    /** Returns the start of the term of an applied entry, which is unknown if that is too old. */
    public Start startOfTermAt(long index) {
        return starts.reversed().stream()
                .filter(start -> start.index() <= index)
                .findFirst()
                .orElse(Start.UNKNOWN);
    }

    Bytes encode() {
        ByteBuffer to = ByteBuffer.allocate(starts.size() * START_BYTES);
        for (Start start : starts) {
            to.putLong(start.index()).putLong(start.term());
            to.putLong(start.proposalIndex()).putLong(start.fingerprint());
        }
        return Bytes.owned(to.array());
    }

    /**
     * @throws IllegalArgumentException if {@link #encode} cannot have written the bytes
     */
    static TermHistory decode(Bytes bytes) {
        if (bytes.size() % START_BYTES != 0) {
            throw new IllegalArgumentException(
                    "a history of terms cannot have " + bytes.size() + " bytes");
        }
        List<Start> starts = new ArrayList<>();
        for (ByteBuffer from = bytes.buffer(); from.hasRemaining(); ) {
            starts.add(new Start(from.getLong(), from.getLong(), from.getLong(), from.getLong()));
        }
        return new TermHistory(starts);
    }
}
