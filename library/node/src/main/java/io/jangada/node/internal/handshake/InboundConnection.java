package io.jangada.node.internal.handshake;

import io.jangada.node.Frame;
import io.jangada.node.internal.boot.BootGuard;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** A connection whose hello was accepted. A transport asks it before it delivers frames. */
public final class InboundConnection {
    /** What to do with the frames that have arrived. */
    public enum Step {
        DELIVER,
        /**
         * The peer has not accepted this member in turn, so its frames may be meant for another
         * copy of this member's directory.
         */
        DROP,
        /** The two share entries for the first time. Call {@link #recordPartner}, and ask again. */
        RECORD_PARTNER
    }

    private final ServerId peer;
    private final @Nullable BootGuard guard;

    /** Null unless both members have a boot guard. */
    private final BootGuard.@Nullable Connection guarded;

    InboundConnection(
            ServerId peer, @Nullable BootGuard guard, BootGuard.@Nullable Connection guarded) {
        this.peer = peer;
        this.guard = guard;
        this.guarded = guarded;
    }

    /** Whether a re-admission has superseded the hello. The transport then ends the connection. */
    public boolean isFenced() {
        return guarded != null && guarded.isFenced();
    }

    /** Never blocks. */
    public Step stepFor(List<Frame> frames) {
        if (guard != null && !guard.isAcceptedBy(peer)) {
            return Step.DROP;
        }
        if (guarded == null || guarded.isPartner()) {
            return Step.DELIVER;
        }
        for (int i = 0; i < frames.size(); i++) {
            if (guarded.isFirstSharedEntry(frames.get(i).message())) {
                return Step.RECORD_PARTNER;
            }
        }
        return Step.DELIVER;
    }

    /** Waits for the disk. */
    public void recordPartner() {
        if (guarded != null) {
            guarded.recordPartner();
        }
    }

    public void close() {
        if (guarded != null) {
            guarded.close();
        }
    }
}
