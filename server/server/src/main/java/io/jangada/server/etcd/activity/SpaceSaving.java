package io.jangada.server.etcd.activity;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The weighted Space-Saving sketch of Metwally, Agrawal and El Abbadi: finds the heaviest items of
 * a stream with a fixed number of counters. No item's error exceeds the total weight divided by
 * that number, and every heavier item has a counter. Not thread-safe.
 */
final class SpaceSaving<T> {
    private final int capacity;
    private final Map<T, Counter<T>> byItem = new HashMap<>();
    private final List<Counter<T>> counters = new ArrayList<>();

    /** The most that an item without a counter can weigh. */
    private long evictedWeight;

    /**
     * An item's true weight is between {@code weight} and {@code weight + error}.
     *
     * @param extra the sum of a second measure, since the item got its counter
     */
    record Estimate<T>(T item, long weight, long extra, long error) {}

    /**
     * @param unlistedMax the most that any other item can weigh
     */
    record Ranking<T>(List<Estimate<T>> heaviest, long unlistedMax) {}

    private static final class Counter<T> {
        final T item;
        final long error;
        long weight;
        long extra;

        Counter(T item, long error) {
            this.item = item;
            this.error = error;
        }

        long upperBound() {
            return weight + error;
        }
    }

    SpaceSaving(int capacity) {
        this.capacity = capacity;
    }

    void add(T item, long weight, long extra) {
        Counter<T> counter = byItem.get(item);
        if (counter == null) {
            if (weight == 0 && (extra == 0 || counters.size() == capacity)) {
                return;
            }
            counter = newCounter(item);
        }
        counter.weight += weight;
        counter.extra += extra;
    }

    private Counter<T> newCounter(T item) {
        if (counters.size() == capacity) {
            evictLightest();
        }
        Counter<T> counter = new Counter<>(item, evictedWeight);
        counters.add(counter);
        byItem.put(item, counter);
        return counter;
    }

    /** A scan of so few counters is cheap, and unlike a heap it costs frequent items nothing. */
    private void evictLightest() {
        int lightest = 0;
        evictedWeight = Long.MAX_VALUE;
        for (int i = 0; i < counters.size(); i++) {
            long bound = counters.get(i).upperBound();
            if (bound < evictedWeight) {
                evictedWeight = bound;
                lightest = i;
            }
        }
        byItem.remove(counters.get(lightest).item);
        counters.set(lightest, counters.getLast());
        counters.removeLast();
    }

    /** Returns up to {@code limit} items, ordered by the weight that they are known to have. */
    Ranking<T> rank(int limit) {
        List<Counter<T>> sorted = new ArrayList<>(counters);
        sorted.sort(Comparator.comparingLong(counter -> -counter.weight));
        List<Estimate<T>> heaviest = new ArrayList<>();
        long unlistedMax = evictedWeight;
        for (Counter<T> each : sorted) {
            if (heaviest.size() < limit) {
                heaviest.add(new Estimate<>(each.item, each.weight, each.extra, each.error));
            } else {
                unlistedMax = Math.max(unlistedMax, each.upperBound());
            }
        }
        return new Ranking<>(heaviest, unlistedMax);
    }
}
