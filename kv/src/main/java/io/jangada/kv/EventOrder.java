package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The order of the events of one revision, where it is not key order. A snapshot lists versions by
 * key, so it needs this to restore the order in which a transaction wrote them.
 *
 * @param ranks for each event in turn, the position of its key among the revision's keys, from 0
 */
public record EventOrder(long revision, List<Integer> ranks) {

    /**
     * @throws IllegalArgumentException if {@code ranks} is not a permutation, or is ascending
     */
    public EventOrder {
        ranks = List.copyOf(ranks);
        boolean[] seen = new boolean[ranks.size()];
        boolean ascending = true;
        for (int position = 0; position < seen.length; position++) {
            int rank = ranks.get(position);
            if (rank < 0 || rank >= seen.length || seen[rank]) {
                throw invalid(revision, "is not a permutation");
            }
            seen[rank] = true;
            ascending &= rank == position;
        }
        if (ascending) {
            throw invalid(revision, "is key order, which is never recorded");
        }
    }

    /** Returns the order of {@code events}, which share one revision; null if it is key order. */
    public static @Nullable EventOrder of(List<KeyValue> events) {
        if (isKeyOrder(events)) {
            return null;
        }
        List<Integer> byKey =
                IntStream.range(0, events.size())
                        .boxed()
                        .sorted(Comparator.comparing(position -> events.get(position).key()))
                        .toList();
        Integer[] ranks = new Integer[events.size()];
        for (int rank = 0; rank < ranks.length; rank++) {
            ranks[byKey.get(rank)] = rank;
        }
        return new EventOrder(events.getFirst().modRevision(), List.of(ranks));
    }

    private static boolean isKeyOrder(List<KeyValue> events) {
        for (int i = 1; i < events.size(); i++) {
            if (events.get(i - 1).key().compareTo(events.get(i).key()) > 0) {
                return false;
            }
        }
        return true;
    }

    /** Rearranges the events of the revision, which are in key order, into this order. */
    void rearrange(List<KeyValue> events) {
        requireEvents(events.size());
        List<KeyValue> byKey = new ArrayList<>(events);
        for (int position = 0; position < byKey.size(); position++) {
            events.set(position, byKey.get(ranks.get(position)));
        }
        if (!equals(of(events))) {
            throw swapsVersions();
        }
    }

    /** Checks that this order is for a revision of {@code count} events. */
    void requireEvents(long count) {
        if (count != ranks.size()) {
            throw invalid(revision, "has " + ranks.size() + " events, expected " + count);
        }
    }

    IllegalArgumentException swapsVersions() {
        return invalid(revision, "swaps two versions of one key");
    }

    private static IllegalArgumentException invalid(long revision, String what) {
        return new IllegalArgumentException("the event order of revision " + revision + " " + what);
    }
}
