package io.jangada.standby.follow;

import io.jangada.standby.state.SourceMark;

import java.util.Locale;

/**
 * What a member knows of its standby. Only the leader knows most problems, and its figures are
 * fresher.
 *
 * @param revision the last revision that has come from the source
 * @param sourceRevision the highest revision that the source is known to have had
 * @param syncedMillis see {@link SourceMark#syncedMillis}
 * @param lagMillis how long ago that time is, or since when the member has waited for one
 * @param problem why the standby does not follow now, or what else needs an operator; empty if
 *     nothing
 * @param copiedBytes how much of a copy has been sent
 * @param firstRevision the revision to which a promotion has jumped; otherwise 0
 */
public record StandbyStatus(
        State state,
        String source,
        long revision,
        long sourceRevision,
        long syncedMillis,
        long lagMillis,
        String problem,
        long copiedBytes,
        long firstRevision,
        boolean isForced) {
    public enum State {
        /** The cluster is not a standby, and has never been one. */
        NONE,
        /** The standby has no copy yet, or gets a new one. */
        COPYING,
        FOLLOWING,
        /** The leader cannot follow now, and tries again. */
        INTERRUPTED,
        /** The source is not the cluster whose data the standby holds. */
        STOPPED,
        /** The standby has fenced its source, or is about to, and drains it. */
        PROMOTING,
        PROMOTED,
        /** The cluster takes no writes, because the one that {@code source} names takes over. */
        FENCED;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public long lagRevisions() {
        return Math.max(0, sourceRevision - revision);
    }
}
