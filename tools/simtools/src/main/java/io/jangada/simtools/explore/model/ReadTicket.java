package io.jangada.simtools.explore.model;

/**
 * The ticket of a read, which also records how many entries were committed anywhere when the read
 * began. The server carries it until it answers, so reads need no history variable.
 */
public final class ReadTicket {
    private static final int INDEXES = 64;

    private ReadTicket() {}

    /** Later reads have higher tickets, as the protocol requires. */
    public static int of(int earlierReads, int committed) {
        return (earlierReads + 1) * INDEXES + committed;
    }

    public static long committedAtStart(long ticket) {
        return ticket % INDEXES;
    }
}
