package io.jangada.sim.internal.chance;

import io.jangada.sim.chance.Choice;

/**
 * A counter-based random number stream, identified by a seed, a name and a number. Streams are
 * independent: one draw more or fewer in one stream changes nothing in the others, which is what
 * makes shrinking work.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public final class KeyedRandom implements Choice {
    private static final long GOLDEN_GAMMA = 0x9e37_79b9_7f4a_7c15L;

    private final long key;
    private long drawCount;

    private KeyedRandom(long key) {
        this.key = key;
    }

    /** Returns the stream of {@code seed} that has this name and number. */
    public static KeyedRandom of(long seed, String stream, long number) {
        long key = mix(seed + GOLDEN_GAMMA);
        for (int i = 0; i < stream.length(); i++) {
            key = mix(key + stream.charAt(i) * GOLDEN_GAMMA);
        }
        return new KeyedRandom(mix(key + number * GOLDEN_GAMMA));
    }

    @Override
    public long bits() {
        return mix(key + ++drawCount * GOLDEN_GAMMA);
    }

    /** The finalizer of SplitMix64 (Steele, Lea, Flood: Fast splittable generators, 2014). */
    private static long mix(long bits) {
        long first = (bits ^ (bits >>> 30)) * 0xbf58_476d_1ce4_e5b9L;
        long second = (first ^ (first >>> 27)) * 0x94d0_49bb_1331_11ebL;
        return second ^ (second >>> 31);
    }
}
