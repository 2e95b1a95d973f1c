package io.jangada.simtools.explore.search;

/**
 * A set of 127-bit state fingerprints, with open addressing. If two different states collide, the
 * second is wrongly treated as visited; among a hundred million states the probability of any
 * collision is below 1e-22.
 */
final class FingerprintSet {
    private static final int CAPACITY_MIN = 1 << 16;

    private long[] table = new long[2 * CAPACITY_MIN];
    private long count;

    /** The finalizer of SplitMix64 (Steele, Lea, Flood: Fast splittable generators, 2014). */
    private static long mix(long bits) {
        long first = (bits ^ (bits >>> 30)) * 0xbf58_476d_1ce4_e5b9L;
        long second = (first ^ (first >>> 27)) * 0x94d0_49bb_1331_11ebL;
        return second ^ (second >>> 31);
    }

    /** Returns the first half of the fingerprint, which is never 0. */
    static long first(PackedState state) {
        long hash = 0x9e37_79b9_7f4a_7c15L;
        for (int i = 0; i < state.size; i++) {
            hash = mix(hash ^ state.numbers[i]) + 0x632b_e59b_d9b4_e019L;
        }
        return hash | 1;
    }

    /** Returns the second half, which uses different constants. */
    static long second(PackedState state) {
        long hash = state.size;
        for (int i = 0; i < state.size; i++) {
            hash = (hash ^ (state.numbers[i] + 0x51ed_270b_35a3_c7ffL)) * 0xff51_afd7_ed55_8ccdL;
            hash ^= hash >>> 32;
        }
        return mix(hash);
    }

    /** Adds the fingerprint of a state, and returns whether it was new. */
    boolean add(PackedState state) {
        if (3 * count >= table.length) {
            grow();
        }
        if (!insert(table, first(state), second(state))) {
            return false;
        }
        count++;
        return true;
    }

    private static boolean insert(long[] table, long first, long second) {
        int slots = table.length / 2;
        int slot = (int) ((first >>> 1) & (slots - 1));
        while (table[2 * slot] != 0) {
            if (table[2 * slot] == first && table[2 * slot + 1] == second) {
                return false;
            }
            slot = (slot + 1) & (slots - 1);
        }
        table[2 * slot] = first;
        table[2 * slot + 1] = second;
        return true;
    }

    long count() {
        return count;
    }

    private void grow() {
        long[] wider = new long[2 * table.length];
        for (int i = 0; i < table.length; i += 2) {
            if (table[i] != 0) {
                insert(wider, table[i], table[i + 1]);
            }
        }
        table = wider;
    }
}
