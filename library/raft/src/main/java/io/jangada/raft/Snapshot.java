package io.jangada.raft;

/**
 * The metadata of a snapshot: the log prefix that it covers (Raft thesis §5). The core never sees a
 * snapshot's content.
 *
 * @param lastIncludedIndex the index of the last entry that it covers; 0 if there is no snapshot
 * @param lastIncludedTerm the term of that entry; 0 if there is no snapshot
 * @param members the configuration at that index
 */
public record Snapshot(long lastIncludedIndex, long lastIncludedTerm, Members members) {
    public Snapshot {
        if (lastIncludedIndex == 0
                ? lastIncludedTerm != 0
                : lastIncludedIndex < 0 || lastIncludedTerm <= 0) {
            throw new IllegalStateException(
                    "a snapshot's index and term must both be 0 or both be positive, were "
                            + lastIncludedIndex
                            + " and "
                            + lastIncludedTerm);
        }
    }

    /**
     * Returns the placeholder for a server without a snapshot, whose initial configuration is
     * {@code members}.
     */
    public static Snapshot none(Members members) {
        return new Snapshot(0, 0, members);
    }
}
