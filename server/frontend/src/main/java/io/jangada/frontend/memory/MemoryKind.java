package io.jangada.frontend.memory;

import java.util.Locale;

/**
 * What the bytes in a {@link MemoryAccount} are for. Each kind has a fixed limit, and a small
 * guarantee that no other kind can take.
 *
 * <p>A call that holds one kind waits only for a later one, so calls cannot wait for each other in
 * a cycle.
 */
public enum MemoryKind {
    /** Replicated state on the heap, such as leases. */
    STATE(4, 88, Mode.LASTING),
    CONNECTIONS(4, Integer.MAX_VALUE, Mode.LASTING),

    /** Calls that stay open, such as watches and locks, and their watchers. */
    STREAMS(8, Integer.MAX_VALUE, Mode.LASTING),

    /** Lease renewals and health checks that find no other room. */
    RESERVE(2, 2, Mode.LASTING),

    /** Calls in flight, each with room for a short request and response. */
    CALLS(1, 69, Mode.TRANSIENT),

    /** What a waiting request has sent before flow control stopped it. */
    BACKLOG(4, 28, Mode.TRANSIENT),

    /** Requests that are arriving. */
    UPLOADS(6, 30, Mode.WAITING),

    /** Parsed requests, with the copies that executing them makes. */
    REQUESTS(8, 56, Mode.WAITING),

    /** Watch events that their clients have not read. */
    EVENTS(4, 52, Mode.WAITING),

    /** Responses that their clients have not read. */
    RESPONSES(12, 70, Mode.WAITING);

    /** Guarantees and limits are counted in this many parts of the account. */
    static final int PARTS = 128;

    /** How long a kind is held, and so how far it may fill the pool. */
    enum Mode {
        /** Held for as long as the client likes, so a wait for it might never end. */
        LASTING(Integer.MAX_VALUE, 16),

        /** Soon released, but needed in order to wait, so a lack of it means a full queue. */
        TRANSIENT(94, 15),

        /** Soon released, so a call waits for it. */
        WAITING(80, 13);

        /** Calls make garbage, so they never fill the whole pool. */
        final int poolPartsMax;

        /** Of what the lasting kinds leave. The rest is for the modes above, which cannot wait. */
        final int poolSixteenths;

        Mode(int poolPartsMax, int poolSixteenths) {
            this.poolPartsMax = poolPartsMax;
            this.poolSixteenths = poolSixteenths;
        }
    }

    final int guaranteedParts;
    final int partsMax;
    final Mode mode;

    MemoryKind(int guaranteedParts, int partsMax, Mode mode) {
        this.guaranteedParts = guaranteedParts;
        this.partsMax = partsMax;
        this.mode = mode;
    }

    /** Returns the name in metrics and in the manual. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
