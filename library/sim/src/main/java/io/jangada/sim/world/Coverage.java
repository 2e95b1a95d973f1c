package io.jangada.sim.world;

import java.util.Map;
import java.util.TreeMap;

/**
 * The coverage counters of a run: the faults that were injected and took effect, and the rare code
 * paths that were reached. Not thread-safe.
 */
public final class Coverage {
    private final TreeMap<String, Long> counts = new TreeMap<>();
    private final Distinct states = new Distinct();

    /** Increments the counter with this name. */
    public void count(String what) {
        count(what, 1);
    }

    /** Adds {@code times} to the counter with this name. */
    public void count(String what, long times) {
        counts.merge(what, times, Long::sum);
    }

    /** Records the hash of a cluster state; see {@code StateCoverage}. */
    public void recordState(long state) {
        states.add(state);
    }

    /** Returns an estimate of the distinct cluster states that were reached. */
    public Distinct states() {
        return states;
    }

    /** Returns all counters, sorted by name. */
    public Map<String, Long> counts() {
        return counts;
    }

    /** Returns the counter with this name, or 0. */
    public long of(String what) {
        return counts.getOrDefault(what, 0L);
    }
}
