package io.jangada.backup.archive.timeline;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * Takes the place of a command that a restore cannot repeat. It stays in the spool, so that the
 * changes before it are still uploaded, and never reaches a target.
 */
public enum Discontinuity {
    /** The store is at a later point of its history. The timeline gets a gap. */
    SKIP(1),
    /**
     * The store may lack changes that it had. The timeline ends, so that no retention covers it.
     */
    OTHER_HISTORY(2);

    private static final byte TAG = (byte) 0xAB;
    private static final int BYTES = 2;

    private final byte code;

    Discontinuity(int code) {
        this.code = (byte) code;
    }

    /** What {@code ChangeSpool#append} takes as the command. */
    public Bytes encode() {
        return Bytes.owned(new byte[] {TAG, code});
    }

    /** Returns null for a command or a mark. */
    public static @Nullable Discontinuity decode(Bytes command) {
        if (command.size() != BYTES || command.at(0) != TAG) {
            return null;
        }
        return command.at(1) == SKIP.code ? SKIP : OTHER_HISTORY;
    }
}
