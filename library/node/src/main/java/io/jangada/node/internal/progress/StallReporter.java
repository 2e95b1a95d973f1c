package io.jangada.node.internal.progress;

import org.jspecify.annotations.Nullable;

/**
 * Reports the stalls of one stage: when one is found, whenever its duration doubles, and its end.
 */
final class StallReporter {
    private @Nullable Stall latest;
    private long reportedNanos;

    void update(@Nullable Stall stall, ProgressMonitor.Listener listener) {
        if (stall != null && (latest == null || stall.nanos() >= 2 * reportedNanos)) {
            reportedNanos = stall.nanos();
            listener.stalled(stall);
        } else if (stall == null && latest != null) {
            listener.resumed(latest);
        }
        latest = stall;
    }
}
