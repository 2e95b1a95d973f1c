package io.jangada.simtools;

import java.io.IOException;
import java.util.TreeMap;

/** Aggregates the results of seeds in seed order, and saves a checkpoint every few seconds. */
final class SeedResultAggregator {
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long CHECKPOINT_INTERVAL_NANOS = 5 * SECOND_NANOS;

    private final SeedCheckpoint checkpoint;

    /** Results that arrived before the result of a lower seed. */
    private final TreeMap<Long, SimCommand.SeedResult> outOfOrder = new TreeMap<>();

    private SeedStatistics statistics = new SeedStatistics();
    private long nextSeed;
    private long startNanos = System.nanoTime();
    private long lastCheckpointNanos = startNanos;
    private boolean saved;

    SeedResultAggregator(SeedCheckpoint checkpoint, long first) {
        this.checkpoint = checkpoint;
        this.nextSeed = first;
    }

    /** Starts at the first seed, or at the checkpoint if {@code resumed} is set. */
    void begin(boolean resumed) throws IOException {
        if (resumed) {
            SeedCheckpoint.Saved found = checkpoint.load();
            statistics = found.sums();
            nextSeed = found.next();
            startNanos = System.nanoTime() - found.nanos();
            printStatus("resuming after %,d finished seeds".formatted(statistics.runs()));
        } else if (checkpoint.exists()) {
            printStatus(
                    "starting from the first seed; --resume would have continued from "
                            + checkpoint.file());
        }
    }

    /** Returns the first seed that is not yet in the statistics. */
    long nextSeed() {
        return nextSeed;
    }

    SeedStatistics statistics() {
        return statistics;
    }

    /**
     * Returns the elapsed wall-clock time, including that of the interrupted runs before this one.
     */
    long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    void add(SimCommand.SeedResult done) throws IOException {
        outOfOrder.put(done.scene().seed(), done);
        for (SimCommand.SeedResult due = outOfOrder.remove(nextSeed);
                due != null;
                due = outOfOrder.remove(nextSeed)) {
            statistics.add(due.runs().getFirst(), due.nanos());
            due.runs().stream().skip(1).forEach(statistics::addCases);
            nextSeed++;
        }
        if (System.nanoTime() - lastCheckpointNanos > CHECKPOINT_INTERVAL_NANOS) {
            lastCheckpointNanos = System.nanoTime();
            save();
            printStatus(
                    "%,d seeds, %,d events, %d s"
                            .formatted(
                                    statistics.runs(),
                                    statistics.events(),
                                    elapsedNanos() / SECOND_NANOS));
        }
    }

    void save() throws IOException {
        checkpoint.save(nextSeed, elapsedNanos(), statistics);
        if (!saved) {
            saved = true;
            printStatus(
                    "if this run is interrupted, repeat the command with --resume to continue from "
                            + checkpoint.file());
        }
    }

    @SuppressWarnings("SystemOut")
    private static void printStatus(String line) {
        System.err.println(line);
    }
}
