package io.jangada.simtools.explore.invariant;

import io.jangada.sim.check.Violation;
import io.jangada.simtools.explore.model.ClusterModelState;
import io.jangada.simtools.explore.model.HistoryVariables;
import io.jangada.simtools.explore.model.InitialState;
import io.jangada.simtools.explore.model.ModelFeature;
import io.jangada.simtools.explore.model.ModelMembers;
import io.jangada.simtools.explore.model.PackedEntry;
import io.jangada.simtools.explore.model.ServerState;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.Predicate;

/**
 * The safety invariants of docs/contributing/rules.md over a whole cluster state, however that was
 * reached.
 */
public enum StateInvariant {
    I1,
    I10,
    I3,
    I4,
    I5,
    I11,
    Q1,
    Q2;

    /** Returns the first violation, or null. */
    public static @Nullable Violation checkAll(ClusterModelState world) {
        for (StateInvariant each : values()) {
            String description = each.check(world);
            if (description != null) {
                return new Violation(each.name(), description);
            }
        }
        return null;
    }

    /** Returns a description of the violation, or null if the invariant holds. */
    @Nullable String check(ClusterModelState world) {
        return switch (this) {
            case I1 -> electionSafety(world);
            case I10 -> oneVote(world);
            case I3 -> logMatching(world);
            case I4 -> leaderCompleteness(world);
            case I5 -> stateMachineSafety(world);
            case I11 -> commitDurability(world);
            case Q1 -> promotion(world);
            case Q2 -> transfer(world);
        };
    }

    /** Checks I1, election safety: there is at most one leader per term, over the whole history. */
    private static @Nullable String electionSafety(ClusterModelState world) {
        HistoryVariables history = world.history();
        for (int term = 1; term <= history.terms(); term++) {
            if (Integer.bitCount(history.leaders()[term]) > 1) {
                return "term " + term + " had two leaders";
            }
        }
        return null;
    }

    /** Checks I10: a server votes for at most one candidate per term, over the whole history. */
    private static @Nullable String oneVote(ClusterModelState world) {
        HistoryVariables history = world.history();
        for (int server = 1; server < history.votes().length; server++) {
            for (int term = 1; term <= history.terms(); term++) {
                if (Integer.bitCount(history.votes()[server][term]) > 1) {
                    return "server " + server + " voted twice in term " + term;
                }
            }
        }
        return null;
    }

    /**
     * Checks I3, log matching: two logs with the same term at an index are identical up to it, in
     * memory and on disk.
     */
    private static @Nullable String logMatching(ClusterModelState world) {
        for (int a = 1; a < world.servers().length; a++) {
            ServerState one = world.servers()[a];
            for (int b = a; b < world.servers().length; b++) {
                ServerState other = world.servers()[b];
                if (!match(one.log, other.log)
                        || !match(one.log, other.disk.log())
                        || !match(one.disk.log(), other.log)
                        || !match(one.disk.log(), other.disk.log())) {
                    return "logs differ before an entry that they share: " + one + " | " + other;
                }
            }
        }
        return null;
    }

    private static boolean match(long[] one, long[] other) {
        for (int i = Math.min(one.length, other.length) - 1; i >= 0; i--) {
            if (PackedEntry.term(one[i]) == PackedEntry.term(other[i])) {
                return ClusterModelState.isPrefix(one, i + 1, other);
            }
        }
        return true;
    }

    /** Checks I4, leader completeness: a leader has every entry committed in an earlier term. */
    private static @Nullable String leaderCompleteness(ClusterModelState world) {
        for (int server = 1; server < world.servers().length; server++) {
            ServerState each = world.servers()[server];
            int missing = each.isLeader() ? missing(each, world.history()) : 0;
            if (missing > 0) {
                return "leader %d of term %d has the log %s, which lacks entry %d of the committed log %s"
                        .formatted(
                                server,
                                each.term,
                                PackedEntry.format(each.log),
                                missing,
                                PackedEntry.format(world.history().committed()));
            }
        }
        return null;
    }

    /** Returns the first committed index that {@code leader} lacks, or 0. */
    private static int missing(ServerState leader, HistoryVariables history) {
        for (int i = 0; i < history.committed().length; i++) {
            boolean due = history.committedIn()[i] < leader.term;
            if (due && (i >= leader.log.length || leader.log[i] != history.committed()[i])) {
                return i + 1;
            }
        }
        return 0;
    }

    /** Checks I5, state machine safety: all servers commit the same entry at each index. */
    private static @Nullable String stateMachineSafety(ClusterModelState world) {
        HistoryVariables history = world.history();
        if (history.conflictIndex() > 0) {
            return "two entries were committed at index " + history.conflictIndex();
        }
        for (int server = 1; server < world.servers().length; server++) {
            ServerState each = world.servers()[server];
            if (!ClusterModelState.isPrefix(each.log, (int) each.commit, history.committed())) {
                return "server %d committed %d of %s, while history has %s"
                        .formatted(
                                server,
                                each.commit,
                                PackedEntry.format(each.log),
                                PackedEntry.format(history.committed()));
            }
        }
        return null;
    }

    /**
     * Checks I11: every entry that was ever committed is durable on a quorum. While the members
     * change, that may be a quorum of the next configuration, so it only has to intersect every
     * quorum of the committed one.
     */
    private static @Nullable String commitDurability(ClusterModelState world) {
        long[] committed = world.history().committed();
        int disks = world.disksWith(committed, committed.length);
        ModelMembers members = world.bounds().membersAt(committed, committed.length);
        boolean changes = world.bounds().feature().changesMembers();
        return members.isQuorum(disks) || (changes && !members.isQuorum(~disks))
                ? null
                : "only %d disks have the whole committed log %s"
                        .formatted(Integer.bitCount(disks), PackedEntry.format(committed));
    }

    /** Checks Q1: no leader promotes a learner that is behind in applying. */
    private static @Nullable String promotion(ClusterModelState world) {
        int bit = 1 << InitialState.LAGGING;
        return world.bounds().feature() == ModelFeature.PROMOTION
                        && isChosenTooEarly(world, each -> (each.members().voters() & bit) != 0)
                ? "server 3 is promoted although it has applied nothing"
                : null;
    }

    /** Checks Q2: no leader begins a transfer to a server that is behind in applying. */
    private static @Nullable String transfer(ClusterModelState world) {
        return world.bounds().feature() == ModelFeature.TRANSFER
                        && isChosenTooEarly(
                                world, each -> each.transferTarget() == InitialState.LAGGING)
                ? "a transfer to server 3 begins although it has applied nothing"
                : null;
    }

    /**
     * Whether any server has chosen the slow one before that has applied the first entry, which was
     * committed before every request.
     */
    private static boolean isChosenTooEarly(
            ClusterModelState world, Predicate<ServerState> hasChosen) {
        return world.servers()[InitialState.LAGGING].applied == 0
                && Arrays.stream(world.servers()).skip(1).anyMatch(hasChosen);
    }
}
