package io.jangada.simtools.explore.search;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores each state's parent and the move that led from it, to reconstruct a counterexample. States
 * are numbered in order of discovery.
 */
final class ParentLinks {
    private static final int BLOCK_BITS = 16;
    private static final int BLOCK = 1 << BLOCK_BITS;

    private final List<int[]> parents = new ArrayList<>();
    private final List<short[]> ordinals = new ArrayList<>();
    private int count;

    void add(long parent, int ordinal) {
        int place = count++ & (BLOCK - 1);
        if (place == 0) {
            parents.add(new int[BLOCK]);
            ordinals.add(new short[BLOCK]);
        }
        parents.getLast()[place] = Math.toIntExact(parent);
        ordinals.getLast()[place] = (short) ordinal;
    }

    /** Returns the ordinals of the moves from the initial state to {@code state}. */
    int[] path(long state) {
        ArrayDeque<Short> path = new ArrayDeque<>();
        for (int at = (int) state; at != 0; at = parent(at)) {
            path.addFirst(ordinals.get(at >>> BLOCK_BITS)[at & (BLOCK - 1)]);
        }
        return path.stream().mapToInt(Short::intValue).toArray();
    }

    private int parent(int state) {
        return parents.get(state >>> BLOCK_BITS)[state & (BLOCK - 1)];
    }
}
