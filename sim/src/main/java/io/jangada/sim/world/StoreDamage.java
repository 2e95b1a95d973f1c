package io.jangada.sim.world;

import org.jspecify.annotations.Nullable;

/** Unreadable data in one host's durable state machine. It outlives processes, until a restore. */
final class StoreDamage {
    /** What a command throws that needs the unreadable data. */
    static final class UnreadableException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnreadableException(long index) {
            super("entry " + index + " needs unreadable data", null, false, false);
        }
    }

    private boolean present;
    private long neededFromIndex = Long.MAX_VALUE;

    /**
     * @param neededFromIndex the commands from this index on need the data
     */
    void inflict(long neededFromIndex) {
        this.present = true;
        this.neededFromIndex = neededFromIndex;
    }

    void clear() {
        present = false;
        neededFromIndex = Long.MAX_VALUE;
    }

    boolean isPresent() {
        return present;
    }

    boolean isNeeded() {
        return neededFromIndex != Long.MAX_VALUE;
    }

    @Nullable String describe() {
        return present ? "a block has a bad checksum" : null;
    }

    void beforeCommand(long index) {
        if (index >= neededFromIndex) {
            throw new UnreadableException(index);
        }
    }
}
