package io.jangada.simtools.explore.model;

import io.jangada.raft.Message;

import java.util.Arrays;

/**
 * The history variables of a state: the leaders and votes of terms that can still matter, and every
 * entry that was ever committed. It holds only what the invariants need, so that it distinguishes
 * few states. A server's votes in terms below its durable term are dropped, because it cannot vote
 * in them unless its term decreases.
 *
 * @param leaders for each term, the servers that led it, as a bit set
 * @param votes for each server and term, the candidates that it voted for, as a bit set
 * @param committed the committed log
 * @param committedIn for each committed index, the earliest term whose leader had committed it
 * @param conflictIndex an index at which two different entries were committed, or 0
 */
@SuppressWarnings("ArrayRecordComponent")
public record HistoryVariables(
        int terms,
        int[] leaders,
        int[][] votes,
        long[] committed,
        long[] committedIn,
        int conflictIndex) {

    public static HistoryVariables empty(int servers, int terms) {
        return new HistoryVariables(
                terms,
                new int[terms + 1],
                new int[servers + 1][terms + 1],
                PackedEntry.NONE,
                PackedEntry.NONE,
                0);
    }

    /** Returns the candidate for which this message implies a vote, or 0. */
    static int candidate(ModelMessage envelope) {
        return switch (envelope.message()) {
            case Message.RequestVoteReply(var term, boolean granted) -> granted ? envelope.to() : 0;
            case Message.RequestVote ignored -> envelope.from();
            default -> 0;
        };
    }

    /**
     * Returns the history after {@code transition}. {@code durableTerm} is the lowest term on any
     * disk afterwards.
     */
    public HistoryVariables after(ServerTransition transition, long durableTerm) {
        HistoryVariables next =
                new HistoryVariables(
                        terms,
                        leaders.clone(),
                        Arrays.stream(votes).map(int[]::clone).toArray(int[][]::new),
                        committed,
                        committedIn,
                        conflictIndex);
        ServerState after = transition.after();
        if (after.isLeader() && after.term <= terms) {
            next.leaders[(int) after.term] |= 1 << after.self;
        }
        next.vote(after.self, after.disk.term(), after.disk.vote());
        for (ModelMessage envelope : transition.sent()) {
            next.vote(after.self, envelope.message().term(), candidate(envelope));
        }
        Arrays.fill(next.votes[after.self], 0, (int) Math.min(after.disk.term(), terms + 1), 0);
        Arrays.fill(next.leaders, 0, (int) Math.min(durableTerm, terms + 1), 0);
        return transition.advancesCommit()
                ? next.committing(transition.commitBefore(), after)
                : next;
    }

    private void vote(int server, long term, int candidate) {
        if (candidate != 0 && term <= terms) {
            votes[server][(int) term] |= 1 << candidate;
        }
    }

    private HistoryVariables committing(long from, ServerState server) {
        int length = (int) Math.max(committed.length, Math.min(server.commit, server.log.length));
        long[] entries = Arrays.copyOf(committed, length);
        long[] terms = Arrays.copyOf(committedIn, length);
        int different = conflictIndex;
        for (int i = (int) from; i < Math.min(server.commit, server.log.length); i++) {
            if (i < committed.length) {
                different = entries[i] == server.log[i] ? different : i + 1;
                terms[i] = Math.min(terms[i], server.term);
            } else {
                entries[i] = server.log[i];
                terms[i] = server.term;
            }
        }
        return new HistoryVariables(this.terms, leaders, votes, entries, terms, different);
    }

    public HistoryVariables renamed(int[] names) {
        int[][] renamed = new int[votes.length][];
        renamed[0] = votes[0].clone();
        for (int server = 1; server < votes.length; server++) {
            renamed[names[server]] =
                    Arrays.stream(votes[server]).map(set -> renamed(set, names)).toArray();
        }
        return new HistoryVariables(
                terms,
                Arrays.stream(leaders).map(set -> renamed(set, names)).toArray(),
                renamed,
                committed,
                committedIn,
                conflictIndex);
    }

    private static int renamed(int set, int[] names) {
        int renamed = 0;
        for (int server = 1; server < names.length; server++) {
            if ((set & (1 << server)) != 0) {
                renamed |= 1 << names[server];
            }
        }
        return renamed;
    }

    public byte[] key() {
        VarintBuffer key = new VarintBuffer();
        Arrays.stream(leaders).forEach(key::writeVarint);
        for (int[] each : votes) {
            Arrays.stream(each).forEach(key::writeVarint);
        }
        key.writeVarints(committed);
        key.writeVarints(committedIn);
        key.writeVarint(conflictIndex);
        return key.drain();
    }
}
