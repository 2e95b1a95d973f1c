package io.jangada.node.internal.leadership;

import io.jangada.node.Config;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.progress.ApplyMonitor;
import io.jangada.node.internal.progress.FollowerReports;
import io.jangada.node.internal.progress.StuckLeaderRule;
import io.jangada.node.internal.protocol.Facts;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.ProgressMessage;
import io.jangada.raft.Input;
import io.jangada.raft.Raft;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import java.util.List;

/**
 * Watches whether this member is fit to lead, exchanges progress reports with its peers, and hands
 * leadership to a fitter one. Owned by the driver.
 */
public final class LeadershipCoordinator {
    private final MemberContext<?> member;
    private final ProtocolRunner runner;
    private final Raft raft;
    private final SlowDiskDetector slowDisk;
    private final ApplyMonitor monitor;
    private final FollowerReports reports;
    private final StuckLeaderRule stuckLeader;
    private final LeadershipTransfers transfers;
    private final HandOverPolicy handOvers;

    public LeadershipCoordinator(
            MemberContext<?> member, ProtocolRunner runner, SlowDiskDetector slowDisk, long now) {
        Config config = member.config();
        this.member = member;
        this.runner = runner;
        this.raft = runner.protocol().core();
        this.slowDisk = slowDisk;
        this.monitor = new ApplyMonitor(member.electionTimeoutNanos(), now);
        this.reports = new FollowerReports(config.core(), member.shortcuts(), this::send);
        this.stuckLeader = new StuckLeaderRule(reports, member.electionTimeoutNanos());
        this.transfers =
                new LeadershipTransfers(
                        config,
                        raft,
                        reports,
                        (ticket, to) -> runner.stepCore(new Input.Transfer(ticket, to)));
        this.handOvers = new HandOverPolicy(config, raft, transfers);
    }

    public ApplyMonitor monitor() {
        return monitor;
    }

    public FollowerReports reports() {
        return reports;
    }

    public LeadershipTransfers transfers() {
        return transfers;
    }

    public boolean isDiskSlow() {
        return slowDisk.isSlow();
    }

    /**
     * Called at each tick.
     *
     * @param exportsFail whether a follower cannot catch up from this member
     * @param worthWaiting see {@link ProtocolInput.LeadershipReviewed}
     */
    public void review(long now, boolean exportsFail, boolean worthWaiting) {
        slowDisk.update(now, member.journal().writeInFlightNanos(now), raft.status());
        Facts facts = runner.facts();
        boolean unfit = facts.diskFull() || runner.protocol().shouldHandOver(facts) || exportsFail;
        List<ServerId> successors = member.shortcuts() ? reviewProgress(now) : List.of();
        if (unfit || slowDisk.shouldTransfer()) {
            successors = LeadershipTransfers.respondingVoters(raft);
        }
        transfers.update(now);
        handOvers.transferIfUnfit(
                successors, !unfit && !slowDisk.isSlow() && !monitor.isBehind(), now);
        handOvers.transferToHigherPriority(now);
        runner.step(new ProtocolInput.LeadershipReviewed(slowDisk.shouldStepDown(), worthWaiting));
    }

    /** Returns the voters that should replace this leader because its state machine is stuck. */
    private List<ServerId> reviewProgress(long now) {
        Status status = raft.status();
        long applied = member.applier().lastApplied();
        // Entries that wait for a slow disk do not count against the state machine.
        long ready = Math.min(status.commitIndex(), status.durableIndex());
        monitor.update(now, ready, applied, status.role() == Standing.LEADER);
        reports.poll(now, status.commitIndex(), raft.peers());
        return stuckLeader.update(
                now,
                monitor,
                applied,
                status.commitIndex(),
                LeadershipTransfers.respondingVoters(raft));
    }

    public void onProgress(ServerId from, ProgressMessage message, long now) {
        switch (message) {
            case ProgressMessage.Request(long term, long sequence) ->
                    send(from, respond(term, sequence));
            case ProgressMessage.Response response -> reports.onResponse(from, response);
        }
        transfers.update(now);
    }

    private ProgressMessage respond(long term, long sequence) {
        Facts facts = runner.facts();
        boolean behind = facts.applyBehind() || runner.protocol().isBlocked(facts);
        return member.shortcuts()
                ? new ProgressMessage.Report(term, sequence, facts.appliedIndex(), behind)
                : new ProgressMessage.Unsupported(term, sequence);
    }

    private void send(ServerId to, ProgressMessage message) {
        member.sender().send(to, new PeerMessage.Progress(message));
    }
}
