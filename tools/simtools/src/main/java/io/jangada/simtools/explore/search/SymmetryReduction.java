package io.jangada.simtools.explore.search;

import java.util.Arrays;
import java.util.List;

/**
 * Symmetry reduction: maps all states that differ only in server ids to one representative. This is
 * sound because the protocol does not depend on the values of ids.
 */
final class SymmetryReduction {
    private final ServerTransitions servers;
    private final List<int[]> renamings;
    private final int[][] inverses;
    private final PackedState candidate;
    private final PackedState best;

    SymmetryReduction(ServerTransitions servers) {
        this.servers = servers;
        renamings = servers.renamings;
        inverses = renamings.stream().map(SymmetryReduction::inverse).toArray(int[][]::new);
        candidate = new PackedState(servers.bounds.servers());
        best = new PackedState(servers.bounds.servers());
    }

    private static int[] inverse(int[] names) {
        int[] inverse = new int[names.length];
        for (int server = 1; server < names.length; server++) {
            inverse[names[server]] = server;
        }
        return inverse;
    }

    /** Replaces {@code state} with its representative and returns the permutation used. */
    int[] normalize(PackedState state) {
        if (renamings.size() == 1) {
            return renamings.getFirst();
        }
        int chosen = -1;
        for (int renaming = 0; renaming < inverses.length; renaming++) {
            int order = chosen < 0 ? -1 : compareServers(state, renaming);
            if (order < 0) {
                write(state, renaming, best);
                chosen = renaming;
            } else if (order == 0 && isSmaller(state, renaming)) {
                best.set(candidate);
                chosen = renaming;
            }
        }
        state.set(best);
        return renamings.get(chosen);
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
        to.set(state);
        int[] from = inverses[renaming];
        int[] names = renamings.get(renaming);
        for (int server = 1; server <= state.servers; server++) {
            to.serverState(
                    server, servers.states.renamed(state.serverState(from[server]), renaming));
        }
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
        to.history(servers.histories.renamed(state.history(), renaming));
        for (int i = state.messagesStart(); i < state.size; i++) {
            to.numbers[i] = servers.messages.renamed(state.numbers[i], renaming);
        }
        Arrays.sort(to.numbers, to.messagesStart(), to.size);
    }
}
