package io.jangada.node.internal.apply;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Image;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.DriverInbox.SnapshotFailed.Step;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Captures the checkpoints of a member with a durable state machine, and its full snapshots for
 * followers. A checkpoint reaches the driver only when the machine has made its index durable,
 * because the log is compacted behind it. The driver makes the requests, and the apply thread owns
 * the rest.
 */
public final class Checkpointer implements SnapshotCapture {
    /** How often the machine is asked whether its flush is complete. */
    private static final long FLUSH_POLL_NANOS = 10_000_000L;

    private final MachineAdapter<?> adapter;
    private final DurableStateMachine<?> machine;
    private final SnapshotGuard guard;
    private final DriverInbox inbox;
    private final Runnable wake;
    private final NodeState own;

    /** The checkpoint that waits for the machine's flush. */
    private DriverInbox.@Nullable CheckpointCaptured pending;

    private boolean checkpointRequested;
    private volatile boolean exportRequested;

    Checkpointer(
            MachineAdapter<?> adapter,
            SnapshotGuard guard,
            DriverInbox inbox,
            Runnable wake,
            NodeState own) {
        this.adapter = adapter;
        this.machine = Objects.requireNonNull(adapter.durable());
        this.guard = guard;
        this.inbox = inbox;
        this.wake = wake;
        this.own = own;
    }

    /** Requests a full snapshot for a follower, as a {@link DriverInbox.ExportCaptured}. */
    public void requestExport() {
        exportRequested = true;
        wake.run();
    }

    public MachineAdapter<?> adapter() {
        return adapter;
    }

    @Override
    public void request(long lastApplied) {
        checkpointRequested = true;
        doWork(lastApplied);
    }

    @Override
    public boolean isPending() {
        return pending != null || checkpointRequested || exportRequested;
    }

    @Override
    public boolean doWork(long lastApplied) {

        if (!adapter.isReplaying()) {
            // A pending checkpoint is not replaced, or a slow flush would never complete one.
            if (checkpointRequested && pending == null) {
                checkpointRequested = false;
                capture(lastApplied);
            }
            // On a full disk the capture could wait for a flush, and reads with it.
            if (exportRequested
                    && !machine.isDiskFull()
                    && guard.hasRoom()
                    && machine.damage() == null) {
                exportRequested = false;
                captureExport(lastApplied);
            }
        }
        return reportIfFlushed();
    }

    private void captureExport(long index) {
        Image image;
        try {
            image =
                    guard.<@Nullable Image>call(
                            Step.CAPTURE_EXPORT, index, machine::snapshotForFollower);
        } catch (SnapshotGuard.FailedException reported) {
            return;
        }
        if (image != null) {
            image = SnapshotEnvelope.wrap(own, guard.wrap(Step.READ_EXPORT, index, image));
        }
        inbox.report(new DriverInbox.ExportCaptured(index, image));
    }

    /** Captures the member's own state as that of {@code position}, and moves the machine there. */
    void captureAt(Position position) {
        own.skipEntries();
        adapter.advanceTo(machine, position);
        capture(position.index());
    }

    private void capture(long index) {
        pending =
                new DriverInbox.CheckpointCaptured(
                        index, SnapshotEnvelope.wrap(own, Image.of(Bytes.EMPTY)));
        adapter.calls().run("flush", machine::flush);
    }

    private boolean reportIfFlushed() {
        DriverInbox.CheckpointCaptured next = pending;
        if (next == null
                || adapter.calls().call("durableIndex", machine::durableIndex) < next.index()) {
            return false;
        }
        pending = null;
        inbox.report(next);
        return true;
    }

    /** A restore supersedes the pending checkpoint, whose flush may never complete now. */
    @Override
    public void onRestored() {
        checkpointRequested |= pending != null;
        pending = null;
    }

    @Override
    public long patience(long usualNanos) {
        if (pending != null) {
            return Math.min(usualNanos, FLUSH_POLL_NANOS);
        }
        return exportRequested ? Math.min(usualNanos, Applier.POLL_NANOS) : usualNanos;
    }
}
