package io.jangada.cli.mirror;

import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Decides when a mirror has caught up with its source. It reports that once as soon as the mirror
 * is less than a second behind, and again whenever later changes have all been mirrored and the
 * source is quiet. In each method, {@code mirrored} is the last revision that was mirrored.
 */
final class CatchUpReporter {
    /** How long the watch must deliver nothing for the source to count as quiet. */
    static final Duration QUIET = Duration.ofSeconds(1);

    private static final long LAG_MAX_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long REPORT_GAP_NANOS = Duration.ofSeconds(5).toNanos();

    /** Reads the current revision of the source. */
    interface Source {
        long revision() throws InterruptedException;
    }

    private final LongSupplier nanoTime;
    private final Source source;
    private final LongConsumer onCaughtUp;

    /** A revision of the source, and when it was current; 0 before the first read. */
    private long target;

    private long targetNanos;

    /** The last mirrored revision at the time of the last report; 0 before the first. */
    private long reportedAfter;

    private long reportNanos;
    private boolean quiet;

    /**
     * @param onCaughtUp receives a revision of the source up to which everything is mirrored
     */
    CatchUpReporter(LongSupplier nanoTime, Source source, LongConsumer onCaughtUp) {
        this.nanoTime = nanoTime;
        this.source = source;
        this.onCaughtUp = onCaughtUp;
    }

    /** The mirror has written keys to the destination. */
    void afterChanges(long mirrored) throws InterruptedException {
        quiet = false;
        if (reportedAfter != 0 || mirrored < target) {
            return;
        }
        if (target == 0 || nanoTime.getAsLong() - targetNanos >= LAG_MAX_NANOS) {
            targetNanos = nanoTime.getAsLong();
            target = source.revision();
        }
        if (mirrored >= target) {
            report(mirrored, mirrored);
        }
    }

    /**
     * The watch has delivered nothing for {@link #QUIET}. Returns whether to request a progress
     * notification, which alone can tell that the source's later revisions are outside the prefix.
     */
    boolean afterQuiet(long mirrored) throws InterruptedException {
        if (!isReportDue(mirrored)) {
            return false;
        }
        long current = source.revision();
        if (current <= mirrored) {
            report(mirrored, current);
            return false;
        }
        // Older etcd releases let a notification overtake events. So wait once more, now that the
        // source has shown that it is reachable.
        boolean wasQuiet = quiet;
        quiet = true;
        return wasQuiet;
    }

    /** The source has said that the watch has delivered everything up to {@code revision}. */
    void afterProgress(long mirrored, long revision) {
        if (quiet && isReportDue(mirrored)) {
            report(mirrored, revision);
        }
    }

    private boolean isReportDue(long mirrored) {
        return reportedAfter == 0
                || (mirrored != reportedAfter
                        && nanoTime.getAsLong() - reportNanos >= REPORT_GAP_NANOS);
    }

    private void report(long mirrored, long revision) {
        reportedAfter = mirrored;
        reportNanos = nanoTime.getAsLong();
        onCaughtUp.accept(revision);
    }
}
