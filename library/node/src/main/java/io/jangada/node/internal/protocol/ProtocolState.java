package io.jangada.node.internal.protocol;

import io.jangada.node.internal.protocol.placement.LeaderPreference;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.PeerStatus;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.RepairInput;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The state that the protocol's rules share, and their only way to step the core. Each output of
 * the core passes the rules here before it leaves the protocol.
 */
final class ProtocolState {
    /** How long a former leader lets the others campaign first, and declines transfers. */
    private static final int HOLD_TIMEOUTS = 10;

    final Raft raft;
    final ProtocolSettings settings;
    final RuleTimers timers = new RuleTimers();
    final DamagedEntries damaged = new DamagedEntries();
    final LeaderFailureDetector failover;
    final LeaseWaiver waiver;
    final ReadmissionGate readmission;
    final CampaignGate campaigns;
    final FollowerReports reports;
    final LostFollowers lostFollowers;
    final LeadershipTransfers transfers;
    final HandOverPolicy handOvers;
    final StalledCommitRule stalledCommits;
    final RepairTurns turns;
    final StateReplacement replacement;
    final QuiescenceRules quiescence;

    /** The shortest election timeout. */
    final long timeoutNanos;

    /** Those of the step in progress. */
    transient Facts facts = Facts.healthy(0);

    private transient @Nullable List<ProtocolOutput> outputs;

    ProtocolState(Raft raft, ProtocolSettings settings) {
        this.raft = raft;
        this.settings = settings;
        this.timeoutNanos = settings.core().electionTimeoutMin();
        this.failover = new LeaderFailureDetector(raft.status().self(), settings, timers);
        this.waiver = new LeaseWaiver();
        this.readmission = new ReadmissionGate(raft);
        this.campaigns = new CampaignGate(timeoutNanos, timers);
        this.reports = new FollowerReports(this);
        this.lostFollowers = new LostFollowers(this);
        this.transfers = new LeadershipTransfers(this);
        this.handOvers = new HandOverPolicy(this);
        this.stalledCommits = new StalledCommitRule(this);
        this.turns = new RepairTurns(this);
        this.replacement = new StateReplacement(this);
        this.quiescence = new QuiescenceRules(this);
    }

    void beginStep(Facts current) {
        facts = current;
        if (quiescence.isClockAltered()) {
            quiescence.advance(current.now());
        }
        timers.advance(current.now());
        if (!readmission.isOpenFor(current.admission())) {
            readmission.observe(current.admission());
        }
    }

    List<ProtocolOutput> finishStep() {
        List<ProtocolOutput> all = outputs == null ? List.of() : outputs;
        outputs = null;
        return all;
    }

    void step(Input input) {
        step(input, List.of());
    }

    void step(Input input, List<Payload> payloads) {
        settings.observer().stepping(raft, input);
        List<Output> results = raft.step(input);
        settings.observer().stepped(raft, input, payloads, results);
        pass(results, payloads);
    }

    void repair(RepairInput input) {
        List<Output> results = raft.repair(input);
        settings.observer().repaired(raft, input, results);
        pass(results, List.of());
    }

    void restoreCommitIndex(long index) {
        List<Output> results = raft.restoreCommitIndex(index);
        settings.observer().commitIndexRestored(raft, results);
        pass(results, List.of());
    }

    private void pass(List<Output> results, List<Payload> payloads) {
        for (int i = 0; i < results.size(); i++) {
            Output output = results.get(i);
            if (output instanceof Output.Send(var to, var message)) {
                sendFromCore(to, message, payloads);
            } else {
                emit(new ProtocolOutput.Core(output));
                boolean routine =
                        output instanceof Output.Commit
                                || (output instanceof Output.Append && damaged.isEmpty());
                if (!routine) {
                    observe(output);
                }
            }
        }
    }

    private void observe(Output output) {
        switch (output) {
            case Output.ReadReady ready -> waiver.onReadConfirmed(ready.ticket());
            case Output.Refuse(long ticket, var why) -> transfers.onRejected(ticket, why);
            case Output.TransferEnded(long ticket, boolean done) ->
                    transfers.onEnded(ticket, done ? raft.status().leader() : null);
            case Output.Changed changed -> {
                quiescence.onLeaderChanged();
                reports.onLeaderChanged();
                lostFollowers.onLeaderChanged();
                failover.reset();
                if (changed.leader() != null) {
                    campaigns.onLeaderKnown();
                }
            }
            case Output.Append append -> {
                if (!damaged.isEmpty()) { // The new entries replace any damaged ones.
                    damaged.remove(append.entries().first(), append.entries().last());
                    damaged.remove(raft.status().lastLogIndex() + 1, Long.MAX_VALUE);
                }
            }
            case Output.Restore restore when restore.write() > 0 ->
                    damaged.remove(0, Long.MAX_VALUE);
            default -> {}
        }
    }

    private void sendFromCore(ServerId to, Message message, List<Payload> payloads) {
        if (message instanceof Message.Heartbeat heartbeat) {
            quiescence.onHeartbeatSent(to);
            send(to, new PeerMessage.Heartbeat(heartbeat, waiver.isWaiving()));
            return;
        }
        boolean forward = message instanceof Message.Forward;
        PeerMessage plain = new PeerMessage.Core(message, forward ? payloads : List.of());
        if (forward
                || message instanceof Message.AppendEntries
                || (readmission.allows(facts.admission(), plain)
                        && (Protocol.isRoutine(message) || admitElectionMessage(to, message)))) {
            emit(new ProtocolOutput.Send(to, plain));
        }
    }

    private boolean admitElectionMessage(ServerId to, Message message) {
        failover.onSent(to, message, quiescence.slowdown());
        return !(message instanceof Message.PreVote)
                || campaigns.admitPreVote(isCaughtUp() && !declinesLeadership());
    }

    void send(ServerId to, RepairMessage message) {
        send(to, new PeerMessage.Repair(raft.durableTerm(), message));
    }

    void send(ServerId to, PeerMessage message) {
        if (readmission.allows(facts.admission(), message)) {
            emit(new ProtocolOutput.Send(to, message));
        }
    }

    /** Makes a leader step down, as if it had no quorum. */
    void stepDown(String reason) {
        if (isLeader()) {
            warn("the leader steps down: " + reason);
            step(new Input.QuorumSilent());
        }
    }

    void letOthersCampaignFirst() {
        timers.start(RuleTimer.GAVE_WAY, HOLD_TIMEOUTS * timeoutNanos * quiescence.slowdown());
    }

    void inform(String text) {
        emit(new ProtocolOutput.Notice(false, text));
    }

    void warn(String text) {
        emit(new ProtocolOutput.Notice(true, text));
    }

    void emit(ProtocolOutput output) {
        if (outputs == null) {
            outputs = new ArrayList<>(4);
        }
        outputs.add(output);
    }

    long now() {
        return timers.uptimeNanos();
    }

    boolean hasUsableState() {
        return !facts.stateLost() && !replacement.stage().isOutOfService();
    }

    /** Whether this member cannot apply its log until it is repaired. */
    boolean isBlocked() {
        return !hasUsableState() || damaged.firstAfter(facts.dispatchedIndex()) != null;
    }

    boolean isLeader() {
        return raft.status().role() == Standing.LEADER;
    }

    boolean declinesLeadership() {
        return timers.isRunning(RuleTimer.GAVE_WAY)
                || (settings.priority() instanceof LeaderPreference host
                        && host.declinesLeadership());
    }

    boolean isHostStarting() {
        return settings.priority() instanceof LeaderPreference host && host.isStarting();
    }

    boolean mayVote() {
        return readmission.mayVote(facts.admission());
    }

    /** Whether the state machine has applied all that is committed and durable here. */
    boolean isCaughtUp() {
        Status status = raft.status();
        long readyIndex = Math.min(status.commitIndex(), status.durableIndex());
        return !facts.applyBehind() && facts.appliedIndex() >= readyIndex;
    }

    boolean needsSnapshot(PeerStatus follower) {
        return follower.nextIndex() < raft.status().firstLogIndex();
    }

    boolean isPrefixLost() {
        Status status = raft.status();
        return status.commitIndex() < status.snapshotIndex();
    }
}
