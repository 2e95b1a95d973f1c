package io.jangada.server.recover;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.recover.Advice.Way;
import io.jangada.server.recover.Copy.Kind;
import io.jangada.server.recover.Copy.State;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the way that loses least, as a pure function of the copies. It replaces no cluster while
 * a member is known to run or a copy is unread, and leaves the choice between conflicting histories
 * to the operator.
 */
public final class RecoveryAdvisor {
    /** At the same revision, a sound log may hold more than a backup, such as leases. */
    private static final Comparator<Copy> BY_REVISION =
            Comparator.comparingLong(Copy::revision)
                    .thenComparingLong(Copy::authRevision)
                    .thenComparing(copy -> copy.state() == State.SOUND)
                    .thenComparing(copy -> !copy.isBackup());

    private final List<Copy> copies;

    /** The copies whose contents are known and trusted. */
    private final List<Copy> readable;

    /** The readable copies, with only the best directory of each member. */
    private final List<Copy> candidates;

    private RecoveryAdvisor(List<Copy> copies) {
        this.copies = copies;
        this.readable =
                copies.stream()
                        .filter(copy -> copy.contents() != null && copy.state() != State.DISPUTED)
                        .filter(copy -> !Lineage.isSetAside(copy, copies))
                        .toList();
        this.candidates = readable.stream().filter(copy -> !isSuperseded(copy)).toList();
    }

    private boolean isSuperseded(Copy copy) {
        return copy.kind() == Kind.DIRECTORY
                && readable.stream()
                        .anyMatch(other ->
                                other.kind() == Kind.DIRECTORY
                                        && other.isSameMember(copy)
                                        && compareCopiesOfMember(other, copy) > 0);
    }

    private static int compareCopiesOfMember(Copy one, Copy other) {
        // A repair rewrites the log, so its term says nothing about the data.
        Comparator<Copy> order =
                one.hasPendingFork() || other.hasPendingFork()
                        ? BY_REVISION.thenComparing(Copy::hasPendingFork)
                        : Lineage.BY_LOG.thenComparing(BY_REVISION);
        return Comparator.comparing((Copy copy) ->
                        Lineage.isAncestor(one, copy) || Lineage.isAncestor(other, copy))
                .thenComparing(order)
                .thenComparing(Copy::name)
                .compare(one, other);
    }

    /**
     * @param chosen the one of {@code copies} that the operator wants to continue from, or null
     */
    public static Advice advise(List<Copy> copies, @Nullable Copy chosen) {
        RecoveryAdvisor advisor = new RecoveryAdvisor(copies);
        return chosen == null ? advisor.choose() : advisor.follow(chosen);
    }

    private Advice follow(Copy chosen) {
        Advice obstacle =
                findHistoryAlarm().or(this::findUnknownStatus).or(this::findRunning).orElse(null);
        if (obstacle != null) {
            return obstacle;
        }
        return chosen.contents() == null
                ? undecided(
                        "The state of %s is: %s.".formatted(chosen.name(), chosen.state().text()))
                : continueFrom(chosen, "--use names it.");
    }

    private Advice choose() {
        return findHistoryAlarm()
                .or(this::findRecoveryInProgress)
                .or(this::findConflict)
                .or(this::findLeader)
                .or(this::findUnknownStatus)
                .or(this::findBranches)
                .or(this::findMajority)
                .or(this::findRunning)
                .or(this::findUnread)
                .or(() ->
                        newest(candidates)
                                .map(best ->
                                        continueFrom(
                                                best,
                                                "It is the newest copy, and the copies hold no"
                                                    + " majority that could start with its data.")))
                .orElseGet(() ->
                        undecided(
                                "No copy has data to continue from. Name a data directory or a"
                                        + " backup."));
    }

    private Optional<Advice> findHistoryAlarm() {
        return copies.stream()
                .filter(copy -> copy.state() == State.HISTORY_ALARM)
                .findFirst()
                .map(copy ->
                        undecided(
                                copy.name()
                                        + " reports that members disagree about the history. Stop"
                                        + " the members of the side that you give up, and run this"
                                        + " command again; see"
                                        + " docs/operate/members.md#history-alarms."));
    }

    /**
     * Another recovery of such a directory would split it from those that were restored with it.
     */
    private Optional<Advice> findRecoveryInProgress() {
        if (copies.stream()
                .anyMatch(copy ->
                        copy.state() == State.HAS_LEADER || copy.state() == State.NO_STATUS)) {
            return Optional.empty();
        }
        List<Copy> begun =
                byCluster(candidates.stream().filter(this::awaitsFirstStart).toList()).stream()
                        .map(List::getFirst)
                        .toList();
        if (begun.size() > 1) {
            return Optional.of(
                    conflict(begun.get(0), begun.get(1), "were recovered into two clusters"));
        }
        return begun.stream()
                .findAny()
                .map(copy ->
                        new Advice(
                                Way.FINISH,
                                copy,
                                "A recovery is in progress: it is already %s, and has not served since. To continue from another copy instead, move it away, and name that copy with --use."
                                        .formatted(copy.requirePendingFork().cause().text())));
    }

    private boolean awaitsFirstStart(Copy copy) {
        return copy.hasPendingFork()
                && copy.state() == State.SOUND
                && copy.requireMember().canVote()
                && readable.stream()
                        .noneMatch(other ->
                                copy.requirePendingFork().isFulfilledBy(other.histories()));
    }

    private Optional<Advice> findConflict() {
        for (int i = 0; i < readable.size(); i++) {
            Copy one = readable.get(i);
            for (Copy other : readable.subList(i + 1, readable.size())) {
                if (Lineage.conflict(one, other)) {
                    return Optional.of(
                            conflict(
                                    one,
                                    other,
                                    "are not known to share one history, so each may have writes"
                                            + " that the other lacks"));
                }
            }
        }
        return Optional.empty();
    }

    /** A later fork has already decided between the branches of an earlier history. */
    private Optional<Advice> findBranches() {
        List<Copy> latest =
                readable.stream()
                        .filter(copy ->
                                readable.stream()
                                        .noneMatch(other -> Lineage.isAncestor(copy, other)))
                        .toList();
        return latest.stream()
                .flatMap(one ->
                        latest.stream()
                                .filter(other -> Lineage.areBranches(one, other))
                                .map(other ->
                                        conflict(
                                                one,
                                                other,
                                                "have branched without a fork, as after a rollback"
                                                    + " or a clone, so each may have writes that"
                                                    + " the other lacks")))
                .findFirst();
    }

    private static Advice conflict(Copy one, Copy other, String what) {
        return undecided(
                ("%s and %s %s. Compare them with \"jangada diff\". Then stop the members of the"
                     + " side that you give up, and leave its copies out, or name the copy to"
                     + " continue from with --use.")
                        .formatted(one.name(), other.name(), what));
    }

    private Optional<Advice> findLeader() {
        return readable.stream()
                .filter(copy -> copy.state() == State.HAS_LEADER)
                .max(BY_REVISION)
                .map(serving ->
                        new Advice(
                                Way.NOTHING,
                                serving,
                                serving.name()
                                        + " has a leader. Start the members that are down, and"
                                        + " replace those that cannot start."));
    }

    private Optional<Advice> findUnknownStatus() {
        return copies.stream()
                .filter(copy -> copy.state() == State.NO_STATUS)
                .findFirst()
                .map(copy ->
                        undecided(
                                copy.name()
                                        + " may have a leader. Correct the TLS and login flags,"
                                        + " wait until it responds, or stop that member."));
    }

    private Optional<Advice> findUnread() {
        String unread =
                names(copies.stream().filter(copy -> copy.state() == State.UNREAD).toList());
        return unread.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        undecided(
                                "Newer writes may be in %s. Correct what its state says, and run this command again. To give those writes up, name the copy to continue from with --use."
                                        .formatted(unread)));
    }

    private Optional<Advice> findRunning() {
        String running = names(copies.stream().filter(Copy::isRunning).toList());
        return running.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Advice(
                                Way.STOP,
                                null,
                                "If a majority of the members can run, leave them: the cluster resumes by itself, and loses nothing. Otherwise stop %s, and run this command on each survivor's data directory."
                                        .formatted(running)));
    }

    /**
     * A majority holds every committed entry, unless its disks were rolled back, which a newer copy
     * shows.
     */
    private Optional<Advice> findMajority() {
        List<Copy> resumable = new ArrayList<>();
        Copy best = newest(candidates).orElse(null);
        for (List<Copy> cluster : byCluster(candidates)) {
            Copy own = newest(cluster).orElseThrow();
            boolean isBehind =
                    best != null
                            && cluster.stream().noneMatch(Copy::isRunning)
                            && (Lineage.isAncestor(own, best)
                                    || Lineage.revisionsLost(best, own) > 0
                                    || best.authRevision() > own.authRevision());
            boolean hasIntactCopy =
                    cluster.stream().anyMatch(copy -> copy.state() != State.DAMAGED);
            if (!isBehind && hasIntactCopy && hasMajority(own)) {
                resumable.add(own);
            }
        }
        if (resumable.size() > 1) {
            return Optional.of(
                    conflict(
                            resumable.get(0),
                            resumable.get(1),
                            "belong to two clusters, which could both serve"));
        }
        return resumable.stream()
                .findAny()
                .map(own -> new Advice(Way.WAIT, own, describeWait(own)));
    }

    private boolean hasMajority(Copy own) {
        Set<ServerId> present =
                voters(own).stream()
                        .map(copy -> copy.requireMember().id())
                        .collect(Collectors.toSet());
        Members configuration = own.requireMember().configuration();
        Predicate<Set<ServerId>> isMajority =
                voters -> 2 * voters.stream().filter(present::contains).count() > voters.size();
        return isMajority.test(configuration.voters())
                && (!configuration.isJoint() || isMajority.test(configuration.outgoing()));
    }

    /** A member whose store is disputed or corrupt still votes. */
    private List<Copy> voters(Copy own) {
        return copies.stream()
                .filter(copy -> copy.contents() == null || copy.clusterId() == own.clusterId())
                .filter(copy -> copy.member() != null && copy.requireMember().canVote())
                .filter(copy -> copy.isRunning() || !(isSuperseded(copy) || runsElsewhere(copy)))
                .toList();
    }

    private boolean runsElsewhere(Copy directory) {
        return copies.stream().anyMatch(copy -> copy.isRunning() && copy.isSameMember(directory));
    }

    private String describeWait(Copy own) {
        String stopped = names(voters(own).stream().filter(copy -> !copy.isRunning()).toList());
        return stopped.isEmpty()
                ? "A majority runs. If it elects no leader, read the members' logs, and check the"
                        + " network between them."
                : "The copies hold a majority, so start the members of %s as usual. If all disks were rolled back, force the newest with --use instead, so that no revision is used twice."
                        .formatted(stopped);
    }

    /**
     * Takes the best log of each cluster, and of those and the backups the latest history's highest
     * revision.
     */
    private static Optional<Copy> newest(List<Copy> among) {
        List<Copy> latest =
                among.stream()
                        .filter(copy ->
                                among.stream().noneMatch(other -> Lineage.isAncestor(copy, other)))
                        .toList();
        Stream<Copy> logs =
                byCluster(latest.stream().filter(copy -> copy.kind() == Kind.DIRECTORY).toList())
                        .stream()
                        .map(cluster ->
                                cluster.stream()
                                        .max(Lineage.BY_LOG.thenComparing(BY_REVISION))
                                        .orElseThrow());
        return Stream.concat(logs, latest.stream().filter(copy -> copy.kind() != Kind.DIRECTORY))
                .max(BY_REVISION);
    }

    private static Collection<List<Copy>> byCluster(List<Copy> among) {
        return among.stream()
                .filter(copy -> copy.member() != null)
                .collect(
                        Collectors.groupingBy(
                                Copy::clusterId, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    private static Advice continueFrom(Copy source, String reason) {
        if (source.isBackup()) {
            return new Advice(Way.RESTORE, source, reason);
        }
        boolean isAlone = source.requireMember().configuration().all().size() == 1;
        return new Advice(
                isAlone && source.state() == State.DAMAGED ? Way.REPAIR : Way.FORCE,
                source,
                reason);
    }

    private static Advice undecided(String reason) {
        return new Advice(Way.UNDECIDED, null, reason);
    }

    private static String names(List<Copy> copies) {
        return copies.stream().map(Copy::name).collect(Collectors.joining(", "));
    }
}
