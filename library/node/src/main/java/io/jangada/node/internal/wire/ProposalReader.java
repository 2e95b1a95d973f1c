package io.jangada.node.internal.wire;

import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;

/**
 * Reads the id of a whole proposal in place. Nearly every entry is one, and {@link
 * EntryCodec#decode} would create three objects for it. A reader serves one thread.
 */
public final class ProposalReader {
    // The format is that of EntryCodec.
    private static final long NO_MEMBER = 0;
    private static final long IN_SESSION = 1L << 62;

    private long member;
    private long boot;
    private long sequence;
    private boolean inSession;

    /** Returns whether the payload is a whole proposal, whose id the other methods then give. */
    public boolean tryRead(Payload payload) {
        Bytes bytes = payload.bytes();
        if (payload.kind() != Payload.Kind.COMMAND || bytes.size() < ProposalId.BYTES) {
            return false;
        }
        member = bytes.longAt(0);
        boot = bytes.longAt(Long.BYTES);
        long marked = bytes.longAt(2 * Long.BYTES);
        sequence = marked & ~IN_SESSION;
        inSession = marked >= IN_SESSION;
        return member != NO_MEMBER && marked >= 0;
    }

    public long member() {
        return member;
    }

    public long boot() {
        return boot;
    }

    public long sequence() {
        return sequence;
    }

    public boolean inSession() {
        return inSession;
    }
}
