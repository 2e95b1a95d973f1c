package io.jangada.server.etcd.activity;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The weighted Space-Saving sketch of Metwally, Agrawal and El Abbadi: finds the heaviest items of
 * a stream with a fixed number of counters. No item's error exceeds the total weight divided by
 * that number, and every heavier item has a counter. Not thread-safe.
 */
final class SpaceSaving<T> {
    private final int capacity;
    private final Map<T, Estimate<T>> counters = new LinkedHashMap<>();

    /** The most that an item without a counter can weigh. */
    private long evictedWeight;

    /**
     * An item's true weight is between {@code weight} and {@code weight + error}.
     *
     * @param extra the sum of a second measure, since the item got its counter
     */
    record Estimate<T>(T item, long weight, long extra, long error) {
        long upperBound() {
            return weight + error;
        }
    }

    /**
     * @param unlistedMax the most that any other item can weigh
     */
    record Ranking<T>(List<Estimate<T>> heaviest, long unlistedMax) {}

    SpaceSaving(int capacity) {
        this.capacity = capacity;
    }

    void add(T item, long weight, long extra) {
        Estimate<T> old = counters.get(item);
        boolean isFull = counters.size() == capacity;
        if (old != null) {
            counters.put(
                    item,
                    new Estimate<>(old.item, old.weight + weight, old.extra + extra, old.error));
        } else if (weight != 0 || (extra != 0 && !isFull)) {
            if (isFull) {
                evictLightest();
            }
            counters.put(item, new Estimate<>(item, weight, extra, evictedWeight));
        }
    }

    /** A scan of so few counters is cheap, and unlike a heap it costs frequent items nothing. */
    private void evictLightest() {
        Estimate<T> lightest =
                Collections.min(counters.values(), Comparator.comparingLong(Estimate::upperBound));
        evictedWeight = lightest.upperBound();
        counters.remove(lightest.item);
    }

    /** Returns up to {@code limit} items, ordered by the weight that they are known to have. */
    Ranking<T> rank(int limit) {
        List<Estimate<T>> sorted = new ArrayList<>(counters.values());
        sorted.sort(Comparator.comparingLong(counter -> -counter.weight));
        long unlistedMax =
                sorted.stream()
                        .skip(limit)
                        .mapToLong(Estimate::upperBound)
                        .reduce(evictedWeight, Math::max);
        return new Ranking<>(sorted.stream().limit(limit).toList(), unlistedMax);
    }
}
