package io.jangada.node.internal.apply;

import io.jangada.node.boot.LogPosition;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The terms of the applied entries, also of those that were compacted. Immutable.
 *
 * @param starts the first known entry of each of the last {@value #TERMS_MAX} terms, oldest first
 */
public record TermHistory(List<LogPosition> starts) {
    /** The cluster version from which members keep it. */
    public static final int CLUSTER_VERSION = 5;

    static final int TERMS_MAX = 4096;
    static final TermHistory NONE = new TermHistory(List.of());

    private static final int START_BYTES = 2 * Long.BYTES;

    public TermHistory {
        starts = List.copyOf(starts.subList(Math.max(0, starts.size() - TERMS_MAX), starts.size()));
    }

    boolean endsWith(long term) {
        return !starts.isEmpty() && starts.getLast().term() == term;
    }

    TermHistory with(LogPosition start) {
        List<LogPosition> next = new ArrayList<>(starts);
        next.add(start);
        return new TermHistory(next);
    }

    /** Returns the start of the term of an applied entry, or term 0 if the entry is too old. */
    public LogPosition startOfTermAt(long index) {
        return starts.reversed().stream()
                .filter(start -> start.index() <= index)
                .findFirst()
                .orElse(LogPosition.START);
    }

    Bytes encode() {
        ByteBuffer to = ByteBuffer.allocate(starts.size() * START_BYTES);
        starts.forEach(start -> to.putLong(start.index()).putLong(start.term()));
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
        List<LogPosition> starts = new ArrayList<>();
        for (ByteBuffer from = bytes.buffer(); from.hasRemaining(); ) {
            starts.add(new LogPosition(from.getLong(), from.getLong()));
        }
        return new TermHistory(starts);
    }
}
