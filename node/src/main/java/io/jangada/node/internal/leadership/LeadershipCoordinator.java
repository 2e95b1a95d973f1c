package io.jangada.node.internal.leadership;

import io.jangada.node.Reason;
import io.jangada.node.TransferOutcome;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.progress.ApplyMonitor;
import io.jangada.node.internal.protocol.ExportStatus;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Measures this member's disk and state machine for the protocol, which chooses a successor, and
 * completes the requests for a transfer. Owned by the driver.
 */
public final class LeadershipCoordinator {
    private final MemberContext<?> member;
    private final ProtocolRunner runner;
    private final SlowDiskDetector slowDisk;
    private final ApplyMonitor monitor;
    private final TreeMap<Long, CompletableFuture<TransferOutcome>> transfers = new TreeMap<>();
    private long lastTransferId;

    public LeadershipCoordinator(
            MemberContext<?> member, ProtocolRunner runner, SlowDiskDetector slowDisk, long now) {
        this.member = member;
        this.runner = runner;
        this.slowDisk = slowDisk;
        this.monitor = new ApplyMonitor(member.electionTimeoutNanos(), now);
    }

    public ApplyMonitor monitor() {
        return monitor;
    }

    public boolean isDiskSlow() {
        return slowDisk.isSlow();
    }

    /**
     * Called at each tick.
     *
     * @param worthWaiting see {@link ProtocolInput.LeadershipReviewed}
     */
    public void review(long now, ExportStatus export, boolean worthWaiting) {
        Status status = runner.protocol().core().status();
        slowDisk.update(now, member.journal().writeInFlightNanos(now), status);
        if (member.shortcuts()) {
            // Entries that wait for a slow disk do not count against the state machine.
            long ready = Math.min(status.commitIndex(), status.durableIndex());
            monitor.update(
                    now, ready, member.applier().lastApplied(), status.role() == Standing.LEADER);
            member.budget().setStalled(monitor.isBacklogStalled());
        }
        runner.step(
                new ProtocolInput.FitnessReviewed(
                        export, slowDisk.shouldTransfer(), monitor.isStuck()));
        runner.step(new ProtocolInput.LeadershipReviewed(slowDisk.shouldStepDown(), worthWaiting));
    }

    public void request(DriverInbox.TransferRequested transfer) {
        transfers.put(++lastTransferId, transfer.done());
        runner.step(new ProtocolInput.Transfer(lastTransferId, transfer.to()));
    }

    public void complete(long id, TransferOutcome outcome) {
        CompletableFuture<TransferOutcome> transfer = transfers.remove(id);
        if (transfer != null) {
            transfer.complete(outcome);
        }
    }

    public void stop() {
        while (!transfers.isEmpty()) {
            complete(transfers.firstKey(), new TransferOutcome.Failed(Reason.STOPPED));
        }
    }
}
