package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The history of a store and its ancestors, oldest first. It is empty until the first leader begins
 * one, and in data that has only ever been in etcd.
 */
public record Histories(List<History> all) {

    public static final Histories NONE = new Histories(List.of());

    /** A further fork drops the oldest history, and compacts the revisions before it. */
    public static final int COUNT_MAX = 64;

    private static final int HISTORY_BYTES = 6 * Long.BYTES + 1;
    private static final List<History.Cause> CAUSES = List.of(History.Cause.values());

    /** How one store's current history stands to another's. */
    public enum Relation {
        SAME,
        /** The other has forked from this one. */
        ANCESTOR,
        /** This one has forked from the other. */
        DESCENDANT,
        /** Both have forked from a third. */
        SIBLING,
        UNRELATED,
        /** One of them has no history, or began from a store without one. */
        UNKNOWN
    }

    public Histories {
        all = List.copyOf(all);
        if (all.size() > COUNT_MAX) {
            throw new IllegalArgumentException(
                    "a store has at most " + COUNT_MAX + " histories, not " + all.size());
        }
        for (int i = 1; i < all.size(); i++) {
            History parent = all.get(i - 1);
            History child = all.get(i);
            if (child.parentId() != parent.id() || child.forkRevision() < parent.firstRevision()) {
                throw new IllegalArgumentException(
                        "history " + child.name() + " does not continue " + parent.name());
            }
        }
    }

    public @Nullable History current() {
        return all.isEmpty() ? null : all.getLast();
    }

    /** Decides whether two copies of a store belong together. */
    public Relation relationTo(Histories other) {
        if (all.isEmpty() || other.all.isEmpty()) {
            return Relation.UNKNOWN;
        }
        boolean isKnownToOther = other.includes(all.getLast());
        boolean knowsOther = includes(other.all.getLast());
        if (isKnownToOther || knowsOther) {
            return !knowsOther
                    ? Relation.ANCESTOR
                    : isKnownToOther ? Relation.SAME : Relation.DESCENDANT;
        }
        if (all.stream().anyMatch(each -> other.includes(each))) {
            return Relation.SIBLING;
        }
        return startsAtFounding() && other.startsAtFounding()
                ? Relation.UNRELATED
                : Relation.UNKNOWN;
    }

    /**
     * Returns the histories after the last one that {@code other} has too; all, if it has none of
     * them.
     */
    public List<History> beyond(Histories other) {
        int start = all.size();
        while (start > 0 && !other.includes(all.get(start - 1))) {
            start--;
        }
        return all.subList(start, all.size());
    }

    /**
     * Returns the last revision that means the same in both stores, if they have a common origin.
     * It is {@link Long#MAX_VALUE} if neither has forked.
     */
    public long lastRevisionSharedWith(Histories other) {
        return Stream.concat(beyond(other).stream(), other.beyond(this).stream())
                .filter(each -> each.cause() != History.Cause.FOUNDED)
                .mapToLong(History::forkRevision)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Whether the history with this ID is the current one or an ancestor. */
    public boolean includes(long id) {
        return all.stream().anyMatch(each -> each.id() == id);
    }

    private boolean includes(History history) {
        return includes(history.id());
    }

    private boolean startsAtFounding() {
        return all.getFirst().cause() == History.Cause.FOUNDED;
    }

    /** Whether a fork with this {@link Fork#token} was applied. */
    public boolean hasToken(long token) {
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).token() == token) {
                return true;
            }
        }
        return false;
    }

    /** Returns the history whose gap holds {@code revision}, or null. */
    public @Nullable History gapAt(long revision) {
        for (int i = all.size() - 1; i >= 0 && revision < all.get(i).firstRevision(); i--) {
            if (revision > all.get(i).forkRevision()) {
                return all.get(i);
            }
        }
        return null;
    }

    /** Returns the revision at which the latest gap ends, or 1. */
    public long lastJump() {
        return all.stream()
                .filter(each -> each.firstRevision() > each.forkRevision())
                .mapToLong(History::firstRevision)
                .max()
                .orElse(1);
    }

    /** Returns {@code revision}, or the end of the gap that holds it. */
    public long ceiling(long revision) {
        History gap = gapAt(revision);
        return gap == null ? revision : gap.firstRevision();
    }

    /** Returns the first revision from {@code revision} on that is neither in a gap nor its end. */
    public long firstChangeFrom(long revision) {
        long found = revision;
        for (History each : all) {
            if (each.forkRevision() < found && found <= each.firstRevision()) {
                found = each.firstRevision() + 1;
            }
        }
        return found;
    }

    /** Returns the revision that lies {@code changes} changes before {@code revision}. */
    public long before(long revision, long changes) {
        long found = revision - changes;
        for (History each : all.reversed()) {
            if (found < each.firstRevision() && each.firstRevision() <= revision) {
                found -= each.firstRevision() - each.forkRevision();
            }
        }
        return found;
    }

    /** Returns the number of changes after revision {@code from}, up to {@code to}. */
    public long changesBetween(long from, long to) {
        long changes = to - from;
        for (History each : all) {
            changes -=
                    Math.max(
                            0,
                            Math.min(to, each.firstRevision())
                                    - Math.max(from, each.forkRevision()));
        }
        return changes;
    }

    /** Appends a child of the current history, and drops the oldest one if there are too many. */
    public Histories with(History child) {
        List<History> next = new ArrayList<>(all);
        next.add(child);
        return new Histories(next.subList(Math.max(0, next.size() - COUNT_MAX), next.size()));
    }

    /**
     * Returns the histories of a backup that etcd has continued. etcd forks without a record, so a
     * sibling takes the current history's place, and keeps only its gap.
     *
     * @param salt tells the siblings of one history apart
     */
    public Histories continuedInEtcd(long salt) {
        History old = current();
        if (old == null) {
            return this;
        }
        long id = (31 * old.id() + salt) | 1;
        long from = old.forkRevision();
        long to = old.firstRevision();
        var sibling =
                new History(
                        id, old.parentId(), id, from, to, History.Cause.IMPORTED, old.timeMillis());
        return new Histories(all.subList(0, all.size() - 1)).with(sibling);
    }

    /** Whether {@link #continuedInEtcd} has made the current history, whose token is its ID. */
    public boolean endsInEtcd() {
        History last = current();
        return last != null && last.cause() == History.Cause.IMPORTED && last.token() == last.id();
    }

    /** The one format of stores, snapshots and backups; {@code kv/DESIGN.md} gives it. */
    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(all.size() * HISTORY_BYTES);
        for (History each : all) {
            out.putLong(each.id()).putLong(each.parentId()).putLong(each.token());
            out.putLong(each.forkRevision()).putLong(each.firstRevision());
            out.put((byte) CAUSES.indexOf(each.cause())).putLong(each.timeMillis());
        }
        return out.array();
    }

    /**
     * Reads the remaining bytes of {@code encoded}, which stays unchanged.
     *
     * @throws IllegalArgumentException if {@link #encode} cannot have written them
     */
    public static Histories decode(ByteBuffer encoded) {
        ByteBuffer in = encoded.slice();
        if (in.remaining() % HISTORY_BYTES != 0 || in.remaining() > COUNT_MAX * HISTORY_BYTES) {
            throw new IllegalArgumentException(
                    "a list of histories cannot have " + in.remaining() + " bytes");
        }
        List<History> all = new ArrayList<>();
        while (in.hasRemaining()) {
            all.add(
                    new History(
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            cause(in.get()),
                            in.getLong()));
        }
        return new Histories(all);
    }

    private static History.Cause cause(int code) {
        if (code < 0 || code >= CAUSES.size()) {
            throw new IllegalArgumentException("a history has the unknown cause " + code);
        }
        return CAUSES.get(code);
    }
}
