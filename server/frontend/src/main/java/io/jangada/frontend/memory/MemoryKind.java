package io.jangada.frontend.memory;

import java.util.Locale;

/**
 * What the bytes in a {@link MemoryAccount} are for. Each kind has a guaranteed share, and beyond
 * it may borrow from the common share, which is what the guarantees leave. The kinds that last may
 * go further: see {@link MemoryAccount}.
 *
 * <p>A call that holds one kind waits only for a later one, so calls cannot wait for each other in
 * a cycle.
 */
public enum MemoryKind {
    /** Replicated state on the heap, such as leases. */
    STATE(4, 84, Mode.LASTING),
    CONNECTIONS(4, Integer.MAX_VALUE, Mode.LASTING),

    /** Calls that stay open, such as watches and locks, and their watchers. */
    STREAMS(8, Integer.MAX_VALUE, Mode.LASTING),

    /** Lease renewals and health checks that find no other room. */
    RESERVE(2, 0, Mode.LASTING),

    /** Calls in flight, each with room for a short request and response. */
    CALLS(4, 72, Mode.TRANSIENT),

    /** What a waiting request has sent before flow control stopped it. */
    BACKLOG(4, 24, Mode.TRANSIENT),

    /** Requests that are arriving. */
    UPLOADS(6, 24, Mode.WAITING),

    /** Parsed requests, with the copies that executing them makes. */
    REQUESTS(8, 48, Mode.WAITING),

    /** Watch events that their clients have not read. */
    EVENTS(4, 48, Mode.WAITING),

    /** Responses that their clients have not read. */
    RESPONSES(12, 72, Mode.WAITING);

    /** Shares are counted in this many parts of the account. */
    static final int PARTS = 128;

    enum Mode {
        /** Held for as long as the client likes, so a wait for it might never end. */
        LASTING(0),

        /** Soon released, but needed in order to wait, so a lack of it means a full queue. */
        TRANSIENT(4),

        /** Soon released, so a call waits for it. */
        WAITING(14);

        /** What a burst leaves of the common share for the modes above, which cannot wait. */
        final int sparedParts;

        Mode(int sparedParts) {
            this.sparedParts = sparedParts;
        }
    }

    final int guaranteedParts;
    final int borrowedPartsMax;
    final Mode mode;

    MemoryKind(int guaranteedParts, int borrowedPartsMax, Mode mode) {
        this.guaranteedParts = guaranteedParts;
        this.borrowedPartsMax = borrowedPartsMax;
        this.mode = mode;
    }

    /** Returns the name in metrics and in the manual. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
