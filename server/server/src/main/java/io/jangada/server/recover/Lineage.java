package io.jangada.server.recover;

import io.jangada.kv.Histories;
import io.jangada.kv.History;

import java.util.Comparator;
import java.util.List;

/** Compares the histories of two copies that both have contents. */
final class Lineage {
    /** Raft's order of logs (thesis 3.6.1), which holds only within one cluster. */
    static final Comparator<Copy> BY_LOG =
            Comparator.comparingLong((Copy copy) -> copy.requireMember().term())
                    .thenComparingLong(copy -> copy.requireMember().index());

    private Lineage() {}

    static boolean isAncestor(Copy older, Copy newer) {
        return older.histories().relationTo(newer.histories()) == Histories.Relation.ANCESTOR;
    }

    /**
     * Whether each copy may hold writes that the other lacks, so that only the operator can choose.
     */
    static boolean conflict(Copy one, Copy other) {
        if (one.state() == Copy.State.HAS_LEADER
                && other.state() == Copy.State.HAS_LEADER
                && one.clusterId() != other.clusterId()) {
            return true;
        }
        return switch (one.histories().relationTo(other.histories())) {
            case SAME -> false;
            case ANCESTOR -> outlivesFork(one, other);
            case DESCENDANT -> outlivesFork(other, one);
            case SIBLING, UNRELATED -> true;
            case UNKNOWN -> !mayPrecede(one, other) && !mayPrecede(other, one);
        };
    }

    /**
     * Whether both are timelines that one history of one cluster has written. It leaves a timeline
     * only after a rollback or a clone, so the same revision may be another change in each.
     */
    static boolean areBranches(Copy one, Copy other) {
        return one.kind() == Copy.Kind.CONTINUOUS_BACKUP
                && other.kind() == Copy.Kind.CONTINUOUS_BACKUP
                && one.clusterId() == other.clusterId()
                && one.histories().relationTo(other.histories()) == Histories.Relation.SAME
                && !timelineOf(one).equals(timelineOf(other));
    }

    /** A timeline keeps its folder's name when its target is copied. */
    private static String timelineOf(Copy backup) {
        return backup.name().replaceFirst("^.*/(?=[^/])", "");
    }

    /**
     * Whether {@code copy} conflicts with another only because an earlier recovery gave it up, or
     * because it is another cluster's timeline in a shared target. A copy that was written after
     * that recovery still conflicts.
     */
    static boolean isSetAside(Copy copy, List<Copy> copies) {
        return copy.contents() != null
                && copy.requireContents().lastWriteMillis() != Long.MAX_VALUE
                && copies.stream()
                        .filter(other -> other.contents() != null && isWitness(other, copy))
                        .anyMatch(member -> conflict(copy, member) && hasLeftBehind(member, copy));
    }

    /** A member shows which history is in use, and so does the timeline of a later fork. */
    private static boolean isWitness(Copy other, Copy copy) {
        return other.member() != null
                ? other.requireContents().lastWriteMillis() == Long.MAX_VALUE
                : other.kind() == Copy.Kind.CONTINUOUS_BACKUP && isAncestor(copy, other);
    }

    private static boolean hasLeftBehind(Copy member, Copy copy) {
        History current = member.histories().current();
        if (current == null) {
            return false;
        }
        return switch (copy.histories().relationTo(member.histories())) {
            case SAME, DESCENDANT -> false;
            case UNRELATED -> copy.isBackup() && copy.clusterId() != member.clusterId();
            case ANCESTOR, SIBLING, UNKNOWN ->
                    current.cause() != History.Cause.FOUNDED
                            && copy.requireContents().lastWriteMillis() < current.timeMillis();
        };
    }

    /** What a serving history has left behind in a stopped copy was given up at its fork. */
    private static boolean outlivesFork(Copy ancestor, Copy descendant) {
        if (descendant.state() == Copy.State.HAS_LEADER && !ancestor.isRunning()) {
            return false;
        }
        // The members of one cluster apply a fork one after the other.
        boolean servesApart =
                ancestor.state() == Copy.State.HAS_LEADER
                        && ancestor.clusterId() != descendant.clusterId();
        return servesApart || ancestor.revision() > sharedRevision(ancestor, descendant);
    }

    /**
     * Whether {@code older} can be an earlier state of {@code newer}, although no history shows it.
     */
    private static boolean mayPrecede(Copy older, Copy newer) {
        if (older.histories().current() != null) {
            return false;
        }
        boolean isServing = older.state() == Copy.State.HAS_LEADER;
        if (older.clusterId() == 0 || older.clusterId() != newer.clusterId()) {
            return older.revision() <= 1 && !isServing;
        }
        // A cluster that was founded twice has one ID, and its second log may have the higher term.
        boolean claimsToBeNewer =
                newer.kind() == Copy.Kind.DIRECTORY
                        && (isServing
                                || (older.kind() == Copy.Kind.DIRECTORY
                                        && BY_LOG.compare(older, newer) > 0));
        List<History> histories = newer.histories().all();
        long end = histories.isEmpty() ? newer.revision() : histories.getFirst().forkRevision();
        return older.revision() <= end && !(claimsToBeNewer && older.revision() < newer.revision());
    }

    /**
     * Returns the last revision of {@code one} that {@code other} has too; 0 if none is known to
     * be.
     */
    static long sharedRevision(Copy one, Copy other) {
        List<History> common =
                one.histories().all().stream().filter(other.histories().all()::contains).toList();
        if (common.isEmpty()) {
            boolean isOneLine = mayPrecede(one, other) || mayPrecede(other, one);
            return isOneLine ? Math.min(one.revision(), other.revision()) : 0;
        }
        return Math.min(
                lastRevisionIn(common.getLast(), one), lastRevisionIn(common.getLast(), other));
    }

    private static long lastRevisionIn(History history, Copy copy) {
        List<History> all = copy.histories().all();
        int next = all.indexOf(history) + 1;
        return next < all.size() ? all.get(next).forkRevision() : copy.revision();
    }

    /**
     * Counts the revisions of {@code copy} that {@code kept} lacks, without those that a fork has
     * skipped.
     */
    static long revisionsLost(Copy copy, Copy kept) {
        long shared = Math.max(1, sharedRevision(copy, kept));
        long lost = copy.revision() - shared;
        for (History history : copy.histories().all()) {
            if (history.forkRevision() >= shared) {
                lost -= history.firstRevision() - history.forkRevision();
            }
        }
        return lost;
    }
}
