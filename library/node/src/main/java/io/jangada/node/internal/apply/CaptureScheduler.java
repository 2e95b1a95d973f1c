package io.jangada.node.internal.apply;

import io.jangada.node.internal.apply.ApplyStatus.Activity;

/** Decides between two batches whether the apply thread captures a snapshot. */
final class CaptureScheduler {
    private final SnapshotCapture capture;
    private final SnapshotGuard guard;
    private final ApplyStatus status;

    /** Set by the driver, cleared by the apply thread. */
    private volatile boolean snapshotRequested;

    /** Set by the driver while it retries a failed snapshot at its own pace. */
    private volatile boolean snapshotPointsSuspended;

    CaptureScheduler(SnapshotCapture capture, SnapshotGuard guard, ApplyStatus status) {
        this.capture = capture;
        this.guard = guard;
        this.status = status;
    }

    SnapshotCapture capture() {
        return capture;
    }

    void request() {
        snapshotRequested = true;
    }

    boolean isRequested() {
        return snapshotRequested;
    }

    void suspendSnapshotPoints(boolean suspended) {
        snapshotPointsSuspended = suspended;
    }

    void captureIfRequested() {
        status.setActivity(Activity.SNAPSHOTTING, status.lastApplied());
        if (snapshotRequested && guard.hasRoom()) {
            snapshotRequested = false;
            capture.request(status.lastApplied());
        }
    }

    /**
     * @param snapshotDue whether the batch has ended at a point of the {@link SnapshotTrigger}
     */
    void onBatchPublished(boolean snapshotDue) {
        if (snapshotDue && !snapshotPointsSuspended && guard.hasRoom()) {
            status.setActivity(Activity.SNAPSHOTTING, status.lastApplied());
            capture.request(status.lastApplied());
        } else {
            continueCapture();
        }
    }

    /** Returns whether a capture in progress had work. */
    boolean continueCapture() {
        status.setActivity(Activity.SNAPSHOTTING, status.lastApplied());
        return capture.doWork(status.lastApplied());
    }
}
