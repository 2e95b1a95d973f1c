package io.jangada.kv;

/**
 * One line of a store's changes, like a timeline of PostgreSQL. Whatever continues from a state
 * that clients may have seen superseded, such as a restore, begins a new one.
 *
 * @param id random, and never 0
 * @param parentId 0 if the state came from a store without a history
 * @param token the {@link Fork#token} of the request that it fulfils
 * @param forkRevision the last revision that it shares with its parent
 * @param firstRevision the revision to which it has jumped, which changes no key; {@code
 *     forkRevision} if it has kept the revisions. Those in between are its gap
 * @param timeMillis when it began, since 1970
 */
public record History(
        long id,
        long parentId,
        long token,
        long forkRevision,
        long firstRevision,
        Cause cause,
        long timeMillis) {

    /** Why a history began. The position of a constant is stored. */
    public enum Cause {
        /** A new cluster, or one that was upgraded from a release without histories. */
        FOUNDED("founded"),
        RESTORED("restored from a backup"),
        RESTORED_TO_MOMENT("restored from a continuous backup"),
        IMPORTED("imported from etcd"),
        FORCED("forced from a survivor"),
        REPAIRED("repaired"),
        PROMOTED("promoted from a standby");

        private final String text;

        Cause(String text) {
            this.text = text;
        }

        /** The cause in words, such as "imported from etcd". */
        public String text() {
            return text;
        }
    }

    public History {
        if (id == 0 || forkRevision < 1 || firstRevision < forkRevision) {
            throw new IllegalArgumentException(
                    "history %x cannot lead from revision %d to %d"
                            .formatted(id, forkRevision, firstRevision));
        }
    }

    /** The ID as tools show it. */
    public String name() {
        return "%016x".formatted(id);
    }
}
