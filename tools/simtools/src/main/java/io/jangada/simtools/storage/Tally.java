package io.jangada.simtools.storage;

import io.jangada.sim.internal.check.ViolationError;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Collects the results of fault cases: named counts and violations. Not thread-safe. */
public final class Tally {
    private static final int VIOLATIONS_KEPT_MAX = 100;

    private final TreeMap<String, Long> counts = new TreeMap<>();
    private final TreeMap<String, Long> maxima = new TreeMap<>();
    private final TreeSet<String> violations = new TreeSet<>();
    private long violationCount;

    /** A group of cases that depends on no other, so that any thread may run it. */
    @FunctionalInterface
    public interface Part {
        void run(Tally tally);
    }

    /** Runs the parts in turn. */
    public static Tally run(List<Part> parts) {
        Tally tally = new Tally();
        parts.forEach(tally::runPart);
        return tally;
    }

    /** Increments a count. */
    public void count(String name) {
        count(name, 1);
    }

    /** Adds {@code times} to a count. */
    public void count(String name, long times) {
        counts.merge(name, times, Long::sum);
    }

    /** Records a value, of which the maximum is kept. */
    public void recordMax(String name, long value) {
        maxima.merge(name, value, Math::max);
    }

    /** Records a violation, which is a bug in the product or in the case. */
    public void recordViolation(String name) {
        violationCount++;
        if (violations.size() < VIOLATIONS_KEPT_MAX) {
            violations.add(name);
        }
    }

    /** Runs a part, and records an exception from it as a violation. */
    public void runPart(Part part) {
        try {
            part.run(this);
        } catch (ViolationError broken) {
            recordViolation(broken.violation().toString());
        } catch (RuntimeException thrown) {
            recordViolation("threw " + thrown);
        }
    }

    /** Merges the results of another thread. */
    public void add(Tally other) {
        other.counts.forEach(this::count);
        other.maxima.forEach(this::recordMax);
        violationCount += other.violationCount;
        violations.addAll(other.violations);
    }

    /** Returns a count or maximum, or 0 if it was never recorded. */
    public long of(String name) {
        return counts.getOrDefault(name, maxima.getOrDefault(name, 0L));
    }

    /** Returns all counts and maxima, by name. */
    public SortedMap<String, Long> counts() {
        TreeMap<String, Long> all = new TreeMap<>(counts);
        all.putAll(maxima);
        return all;
    }

    /** Returns the number of violations. */
    public long violationCount() {
        return violationCount;
    }

    /** Returns the descriptions of some of the violations. */
    public List<String> violations() {
        return List.copyOf(violations);
    }
}
