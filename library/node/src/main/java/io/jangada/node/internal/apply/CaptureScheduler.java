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

    void request() {
        snapshotRequested = true;
    }

    boolean isRequested() {
        return snapshotRequested;
    }

    void suspendSnapshotPoints(boolean suspended) {
        snapshotPointsSuspended = suspended;
    }

    /** Called if {@link #isRequested}. */
    void captureIfRoom() {
        if (guard.hasRoom()) {
            snapshotRequested = false;
            status.setActivity(Activity.SNAPSHOTTING, status.lastApplied());
            capture.request(status.lastApplied());
        }
    }

    /** Called after a batch that has ended at a point of the {@link SnapshotTrigger}. */
    void onSnapshotPoint() {
        if (!snapshotPointsSuspended && guard.hasRoom()) {
            status.setActivity(Activity.SNAPSHOTTING, status.lastApplied());
            capture.request(status.lastApplied());
        }
    }

    /** Continues a capture that {@linkplain SnapshotCapture#isPending is pending}. */
    boolean continueCapture() {
        status.setActivity(Activity.SNAPSHOTTING, status.lastApplied());
        return capture.doWork(status.lastApplied());
    }
}
