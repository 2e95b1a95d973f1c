package io.jangada.simtools.explore.search;

import java.util.ArrayList;
import java.util.List;

/**
 * Generates the permutations of the server ids 1 to N. A permutation maps server s to {@code
 * names[s]}.
 */
final class IdPermutations {
    private IdPermutations() {}

    /** Returns all permutations, the identity first. */
    static List<int[]> all(int servers) {
        List<int[]> all = new ArrayList<>();
        extend(new int[servers + 1], 1, all);
        return all;
    }

    private static void extend(int[] names, int server, List<int[]> all) {
        if (server == names.length) {
            all.add(names.clone());
            return;
        }
        for (int name = 1; name < names.length; name++) {
            boolean free = true;
            for (int other = 1; other < server; other++) {
                free &= names[other] != name;
            }
            if (free) {
                names[server] = name;
                extend(names, server + 1, all);
            }
        }
    }
}
