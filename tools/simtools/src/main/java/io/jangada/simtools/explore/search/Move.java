package io.jangada.simtools.explore.search;

import io.jangada.simtools.explore.model.MoveKind;

/** One move of the model: an event at one server. Mutable, and reused to avoid allocation. */
final class Move {
    MoveKind kind = MoveKind.CRASH;

    /** The server at which it happens; 0 for the pseudo-move that leads to the initial state. */
    int server;

    /** The event, as numbered by {@link MoveKind#event}. */
    int event;

    /** The sender of the delivered message, or 0. */
    int from;

    /** Orders independent moves. Does not depend on server ids. */
    int rank;

    /** The position of this move among the moves from its state. */
    int ordinal;

    void set(MoveKind kind, int server, int event, int from) {
        this.kind = kind;
        this.server = server;
        this.event = event;
        this.from = from;
    }

    /**
     * Returns whether this move can be skipped because the search also makes it before {@code
     * last}, the move that led here. That holds if they happen at different servers, neither
     * consumes a message from the other, and this move has the lower rank. It was enabled before
     * {@code last}, which sent no message that it needs.
     */
    boolean isRedundantAfter(Move last) {
        return last.server != 0
                && last.server != server
                && isLocal(kind)
                && isLocal(last.kind)
                && rank < last.rank
                && from != last.server
                && last.from != server
                && !(kind == MoveKind.PROPOSE && last.kind == MoveKind.PROPOSE);
    }

    /**
     * A hello, a power cut, a lost connection and a learned term involve other servers too, a read
     * depends on what they have committed, and a poll on the requests that they have made.
     */
    private static boolean isLocal(MoveKind kind) {
        return switch (kind) {
            case HELLO, ACCEPTED, REFUSED, WIPE, QUIESCE, WAKE_CALL, CONNECT -> false;
            case CRASH, CORRUPT, POLL, DROP, HEARSAY, READ, LEASE_READ -> false;
            default -> true;
        };
    }
}
