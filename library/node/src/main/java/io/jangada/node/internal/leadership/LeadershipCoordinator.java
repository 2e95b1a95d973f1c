package io.jangada.node.internal.leadership;

import io.jangada.node.Reason;
import io.jangada.node.TransferOutcome;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.progress.DiskStage;
import io.jangada.node.internal.progress.ProgressMonitor;
import io.jangada.node.internal.protocol.ExportStatus;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.queue.DriverInbox;

import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Passes the monitor's findings to the protocol, which chooses a successor, and completes the
 * requests for a transfer. Owned by the driver.
 */
public final class LeadershipCoordinator {
    private final ProtocolRunner runner;
    private final ProgressMonitor monitor;
    private final TreeMap<Long, CompletableFuture<TransferOutcome>> transfers = new TreeMap<>();
    private long lastTransferId;

    public LeadershipCoordinator(ProtocolRunner runner, ProgressMonitor monitor) {
        this.runner = runner;
        this.monitor = monitor;
    }

    /**
     * Called at each tick.
     *
     * @param worthWaiting see {@link ProtocolInput.LeadershipReviewed}
     */
    public void review(ExportStatus export, boolean worthWaiting) {
        DiskStage disk = monitor.disk();
        runner.step(
                new ProtocolInput.FitnessReviewed(
                        export, disk.shouldTransfer(), monitor.apply().isStuck()));
        runner.step(new ProtocolInput.LeadershipReviewed(disk.shouldStepDown(), worthWaiting));
        if (monitor.isQuorumSilent()) {
            runner.step(new ProtocolInput.HeartbeatsUnanswered());
        }
        ProtocolInput.CommitStalled wait = monitor.commitWait();
        if (wait != null) {
            runner.step(wait);
        }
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
