package io.jangada.database.internal.timer;

import io.jangada.kv.Histories;

import java.time.Duration;
import java.util.ArrayDeque;

/** Computes the revision that auto-compaction should compact to. Not thread-safe. */
final class RetentionTracker {
    /**
     * Compaction runs this many times per retention period, or per hour if the period is longer.
     */
    private static final int CHECKS_PER_PERIOD = 10;

    private static final Duration PERIOD_FOR_CHECKS_MAX = Duration.ofHours(1);
    private static final Duration REVISION_MODE_INTERVAL = Duration.ofMinutes(5);

    private record RevisionSample(long timeNanos, long revision) {}

    private final AutoCompaction.Policy policy;
    private final ArrayDeque<RevisionSample> samples = new ArrayDeque<>();

    RetentionTracker(AutoCompaction.Policy policy) {
        this.policy = policy;
    }

    /** Returns how often to call {@link #nextCompactRevision}. */
    Duration checkInterval() {
        return switch (policy) {
            case AutoCompaction.Revisions ignored -> REVISION_MODE_INTERVAL;
            case AutoCompaction.Time(Duration period) ->
                    (period.compareTo(PERIOD_FOR_CHECKS_MAX) < 0 ? period : PERIOD_FOR_CHECKS_MAX)
                            .dividedBy(CHECKS_PER_PERIOD);
        };
    }

    /**
     * Takes a sample and returns the revision to compact to now, or 0 for none.
     *
     * @param revision the store's current revision
     * @param compacted the store's compact revision; a compaction that failed is therefore due
     *     again
     */
    long nextCompactRevision(long nowNanos, long revision, long compacted, Histories histories) {
        long target = 0;
        switch (policy) {
            case AutoCompaction.Revisions(long count) -> target = histories.before(revision, count);
            case AutoCompaction.Time(Duration period) -> {
                samples.add(new RevisionSample(nowNanos, revision));
                while (nowNanos - samples.getFirst().timeNanos >= period.toNanos()) {
                    target = samples.removeFirst().revision;
                }
            }
        }
        // A sample is lost if a fork has since renumbered or dropped its revision.
        return target <= Math.max(0, compacted) || histories.gapAt(target) != null ? 0 : target;
    }
}
