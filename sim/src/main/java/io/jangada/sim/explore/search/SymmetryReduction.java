package io.jangada.sim.explore.search;

import io.jangada.sim.explore.model.HistoryVariables;

import java.util.Arrays;
import java.util.List;

/**
 * Symmetry reduction: maps all states that differ only in server ids to one representative. This is
 * sound because the protocol does not depend on the values of ids.
 */
final class SymmetryReduction {
    private final ServerTransitions servers;
    private final InternTable<HistoryVariables> histories;
    private final List<int[]> renamings;
    private final int[][] inverses;
    private final PackedState candidate;
    private final PackedState best;

    SymmetryReduction(
            int count,
            ServerTransitions servers,
            InternTable<HistoryVariables> histories,
            List<int[]> renamings) {
        this.servers = servers;
        this.histories = histories;
        this.renamings = renamings;
        inverses = new int[renamings.size()][];
        for (int i = 0; i < inverses.length; i++) {
            inverses[i] = inverse(renamings.get(i));
        }
        candidate = new PackedState(count);
        best = new PackedState(count);
    }

    private static int[] inverse(int[] names) {
        int[] inverse = new int[names.length];
        for (int server = 1; server < names.length; server++) {
            inverse[names[server]] = server;
        }
        return inverse;
    }

    /** Returns the permutation with this number. */
    int[] names(int renaming) {
        return renamings.get(renaming);
    }

    /**
     * Replaces {@code state} with its representative and returns the number of the permutation
     * used.
     */
    int normalize(PackedState state) {
        if (renamings.size() == 1) {
            return 0;
        }
        int chosen = -1;
        for (int renaming = 0; renaming < inverses.length; renaming++) {
            int order = chosen < 0 ? -1 : compareServers(state, renaming);
            if (order > 0) {
                continue;
            }
            if (order == 0 && !isSmaller(state, renaming)) {
                continue;
            }
            if (order < 0) {
                write(state, renaming, best);
            } else {
                best.set(candidate);
            }
            chosen = renaming;
        }
        state.set(best);
        return chosen;
    }

    private int compareServers(PackedState state, int renaming) {
        int[] from = inverses[renaming];
        for (int server = 1; server <= state.servers; server++) {
            int local = servers.states.renamed(state.serverState(from[server]), renaming);
            if (local != best.serverState(server)) {
                return Integer.compare(local, best.serverState(server));
            }
        }
        return 0;
    }

    private boolean isSmaller(PackedState state, int renaming) {
        write(state, renaming, candidate);
        return Arrays.compare(candidate.numbers, 0, candidate.size, best.numbers, 0, best.size) < 0;
    }

    private void write(PackedState state, int renaming, PackedState to) {
        if (renaming == 0) {
            to.set(state);
            return;
        }
        int[] from = inverses[renaming];
        int[] names = renamings.get(renaming);
        to.resize(state.size);
        for (int server = 1; server <= state.servers; server++) {
            to.serverState(
                    server, servers.states.renamed(state.serverState(from[server]), renaming));
        }
        to.allUsed(state.allUsed());
        to.brokenConnections(0);
        if (state.brokenConnections() != 0) {
            for (int leader = 1; leader <= state.servers; leader++) {
                for (int peer = 1; peer <= state.servers; peer++) {
                    if (state.isBroken(leader, peer)) {
                        to.markBroken(names[leader], names[peer]);
                    }
                }
            }
        }
        to.history(histories.renamed(state.history(), renaming));
        for (int i = state.messagesStart(); i < state.size; i++) {
            to.numbers[i] = servers.messages.renamed(state.numbers[i], renaming);
        }
        Arrays.sort(to.numbers, to.messagesStart(), to.size);
    }
}
