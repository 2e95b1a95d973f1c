package io.jangada.sim.internal.cluster;

import io.jangada.node.Patcher;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * Unreadable data in one host's durable state machine. It outlives processes, until a restore or a
 * patch. Each host is damaged in another part.
 */
public final class StoreDamage implements Patcher {
    /** What a command throws that needs the unreadable data. */
    static final class UnreadableException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnreadableException(long index) {
            super("entry " + index + " needs unreadable data", null, false, false);
        }
    }

    private final Bytes part;
    private boolean patchable;
    private boolean present;
    private long neededFromIndex = Long.MAX_VALUE;

    StoreDamage(int host) {
        this.part = Bytes.owned(new byte[] {(byte) host});
    }

    /** Lets a peer's copy of the part repair the damage. */
    public void allowPatches() {
        patchable = true;
    }

    /**
     * @param neededFromIndex the commands from this index on need the data
     */
    public void inflict(long neededFromIndex) {
        this.present = true;
        this.neededFromIndex = neededFromIndex;
    }

    public void clear() {
        present = false;
        neededFromIndex = Long.MAX_VALUE;
    }

    public boolean isPresent() {
        return present;
    }

    public boolean isNeeded() {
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

    @Override
    public @Nullable Bytes request() {
        return present && patchable ? part : null;
    }

    @Override
    public Bytes read(Bytes request) {
        return request;
    }

    @Override
    public void apply(Bytes patch) {
        if (patch.equals(part)) {
            clear();
        }
    }

    @Override
    public boolean isWorking() {
        return false;
    }
}
