package io.jangada.node.internal.apply;

import io.jangada.node.Image;
import io.jangada.node.StateMachine;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.DriverInbox.SnapshotFailed.Step;

import org.jspecify.annotations.Nullable;

/** Captures the whole state machine together with the member's own state. */
record FullSnapshotCapture(
        StateMachine<?> machine, NodeState own, SnapshotGuard guard, DriverInbox inbox)
        implements SnapshotCapture {
    @Override
    public void request(long lastApplied) {
        Image image;
        try {
            image = guard.<@Nullable Image>call(Step.SAVE, lastApplied, machine::snapshot);
        } catch (SnapshotGuard.FailedException reported) {
            return;
        }
        if (image != null) {
            image = SnapshotEnvelope.wrap(own, guard.wrap(Step.SAVE, lastApplied, image));
        }
        inbox.report(new DriverInbox.SnapshotCaptured(lastApplied, image));
    }
}
