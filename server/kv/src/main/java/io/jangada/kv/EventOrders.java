package io.jangada.kv;

import io.jangada.kv.EventOrder.Run;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Applies an {@link EventOrder} to the events of a snapshot that is being restored. */
public final class EventOrders {
    /** A run, and the position of its first event. */
    public record PlacedRun(long position, int firstRank, int length) {}

    private EventOrders() {}

    /** The runs with their positions, ordered by rank. */
    public static List<PlacedRun> inKeyOrder(List<Run> runs) {
        List<PlacedRun> placed = new ArrayList<>(runs.size());
        long position = 0;
        for (Run run : runs) {
            placed.add(new PlacedRun(position, run.firstRank(), run.length()));
            position += run.length();
        }
        placed.sort(Comparator.comparingInt(PlacedRun::firstRank));
        return placed;
    }

    /** Checks that {@code order} is for a revision of {@code count} events. */
    public static void requireEvents(EventOrder order, long count) {
        if (count != order.size()) {
            throw invalid(order.revision(), "has " + order.size() + " events, expected " + count);
        }
    }

    public static IllegalArgumentException swapsVersions(EventOrder order) {
        return invalid(order.revision(), "swaps two versions of one key");
    }

    public static IllegalArgumentException invalid(long revision, String what) {
        return new IllegalArgumentException("the event order of revision " + revision + " " + what);
    }
}
