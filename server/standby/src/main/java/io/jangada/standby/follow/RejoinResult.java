package io.jangada.standby.follow;

/**
 * @param follows false if the cluster waits, read-only, for its data to be saved
 * @param sharedRevision the last revision that it has in common with the source; 0 if unknown
 * @param revision its own last revision
 * @param needsCopy whether a copy of the source replaces its store
 */
public record RejoinResult(
        boolean follows, long sharedRevision, long revision, boolean needsCopy) {}
