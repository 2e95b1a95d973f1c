package io.jangada.sim.explore.search;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Caches transitions by server state and event, in an open-addressing hash table. */
final class TransitionCache {
    private static final long FREE = -1;

    private long[] keys = new long[1 << 16];
    private int[] positions = new int[1 << 16];
    private final List<InternedTransition> transitions = new ArrayList<>();

    TransitionCache() {
        Arrays.fill(keys, FREE);
    }

    @Nullable InternedTransition get(int serverState, int event) {
        int slot = slot(keys, key(serverState, event));
        return keys[slot] == FREE ? null : transitions.get(positions[slot]);
    }

    void put(int serverState, int event, InternedTransition transition) {
        if (2 * transitions.size() >= keys.length) {
            grow();
        }
        int slot = slot(keys, key(serverState, event));
        keys[slot] = key(serverState, event);
        positions[slot] = transitions.size();
        transitions.add(transition);
    }

    int count() {
        return transitions.size();
    }

    private static long key(int serverState, int event) {
        return ((long) serverState << 32) | event;
    }

    private static int slot(long[] keys, long key) {
        int slot = (int) (FingerprintSet.mix(key) & (keys.length - 1));
        while (keys[slot] != FREE && keys[slot] != key) {
            slot = (slot + 1) & (keys.length - 1);
        }
        return slot;
    }

    private void grow() {
        long[] wider = new long[2 * keys.length];
        int[] moved = new int[wider.length];
        Arrays.fill(wider, FREE);
        for (int i = 0; i < keys.length; i++) {
            if (keys[i] != FREE) {
                int slot = slot(wider, keys[i]);
                wider[slot] = keys[i];
                moved[slot] = positions[i];
            }
        }
        keys = wider;
        positions = moved;
    }
}
