package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The order of the events of one revision, where it is not key order. A snapshot lists versions by
 * key, so it needs this to restore the order in which a transaction wrote them.
 *
 * <p>An event's <em>rank</em> is the position of its key among the revision's keys, from 0. The
 * ranks are run-length encoded. An operation writes its keys in ascending order, so there are at
 * most two runs for each operation, however many keys it deletes.
 *
 * @param runs the ranks of the events in turn; adjacent runs that continue each other are joined
 */
public record EventOrder(long revision, List<Run> runs) {

    /** {@code length} successive events, whose ranks count up from {@code firstRank}. */
    public record Run(int firstRank, int length) {}

    /** A run, and the position of its first event. */
    public record PlacedRun(long position, int firstRank, int length) {}

    /** Derives an order from the positions of a revision's events, which arrive in key order. */
    public static final class Builder {
        private final List<PlacedRun> finished = new ArrayList<>();
        private long runPosition;
        private int runLength;
        private int events;

        /** Creates a builder without events. */
        public Builder() {}

        /** Adds the next event in key order. Positions must be distinct, and may have gaps. */
        public void add(long position) {
            if (position != runPosition + runLength) {
                finishRun();
                runPosition = position;
            }
            runLength++;
            events = Math.incrementExact(events);
        }

        private void finishRun() {
            if (runLength > 0) {
                finished.add(new PlacedRun(runPosition, events - runLength, runLength));
                runLength = 0;
            }
        }

        /** Returns the order of the added events; null if it is key order. */
        public @Nullable EventOrder build(long revision) {
            finishRun();
            List<Run> runs =
                    join(
                            finished.stream()
                                    .sorted(Comparator.comparingLong(PlacedRun::position))
                                    .map(run -> new Run(run.firstRank(), run.length()))
                                    .toList());
            return runs.size() < 2 ? null : new EventOrder(revision, runs);
        }
    }

    /**
     * @throws IllegalArgumentException if the ranks are not a permutation, or are ascending
     */
    public EventOrder {
        long nextRank = 0;
        for (PlacedRun run : inKeyOrder(runs)) {
            if (run.firstRank() != nextRank
                    || run.length() <= 0
                    || nextRank + run.length() > Integer.MAX_VALUE) {
                throw invalid(revision, "is not a permutation");
            }
            nextRank += run.length();
        }
        runs = join(runs);
        if (runs.size() < 2) {
            throw invalid(revision, "is key order, which is never recorded");
        }
    }

    /**
     * Returns the order with the given rank for each event in turn.
     *
     * @throws IllegalArgumentException if {@code ranks} is not a permutation, or is ascending
     */
    public static EventOrder ofRanks(long revision, List<Integer> ranks) {
        return new EventOrder(revision, ranks.stream().map(rank -> new Run(rank, 1)).toList());
    }

    private static List<Run> join(List<Run> runs) {
        List<Run> joined = new ArrayList<>();
        for (Run run : runs) {
            Run last = joined.isEmpty() ? null : joined.getLast();
            if (last != null && last.firstRank() + last.length() == run.firstRank()) {
                joined.set(
                        joined.size() - 1, new Run(last.firstRank(), last.length() + run.length()));
            } else {
                joined.add(run);
            }
        }
        return List.copyOf(joined);
    }

    /** The number of events. */
    public int size() {
        return runs.stream().mapToInt(Run::length).sum();
    }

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

    public static IllegalArgumentException invalid(long revision, String what) {
        return new IllegalArgumentException("the event order of revision " + revision + " " + what);
    }
}
