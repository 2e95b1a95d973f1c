package io.jangada.node.internal.protocol;

import io.jangada.node.internal.protocol.admission.Admission;
import io.jangada.node.internal.protocol.placement.LeaderPreference;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.node.internal.wire.RepairMessage.EntryRequest;
import io.jangada.node.internal.wire.RepairMessage.EntryResponse;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.PeerStatus;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.RecoveredState;
import io.jangada.raft.internal.RepairInput;
import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.ToIntFunction;

/**
 * One member's protocol: the Raft core with fast failover, lease reads, re-admission, founding,
 * promotion, the choice of a successor, quiescence, and the repair of log and state. The same
 * state, facts, input and random timeouts always give the same outputs. Only {@link #step} changes
 * the state. Not thread-safe.
 */
public final class Protocol {
    /** Whether the {@link SoleVoterRule} has yet to be applied after a start. */
    private enum Startup {
        ORDINARY,
        FORCED,
        DONE
    }

    /** For how many election timeouts a second loss of the quorum counts as a repeat. */
    private static final int QUORUM_LOSS_TIMEOUTS = 60;

    private final Raft raft;
    private final ProtocolState state;
    private final LeaseReadGuard leaseGuard;
    private final LogRepairRules repairs;
    private final CopySearch search;
    private final PromotionGate promotions;

    private final LogRebase rebase;
    private final SeedElectionRule seedElection;
    private Startup startup = Startup.DONE;

    private Protocol(Raft raft, ProtocolSettings settings, boolean forced) {
        this.raft = raft;
        this.state = new ProtocolState(raft, settings);
        this.leaseGuard = new LeaseReadGuard(settings.core());
        this.repairs = new LogRepairRules(state);
        this.search = new CopySearch(state);
        this.promotions = new PromotionGate(state);

        this.rebase = new LogRebase(state, forced);
        this.seedElection = new SeedElectionRule(state);
    }

    /** Creates a follower from its recovered state. Its timers run from its first step. */
    public static Protocol start(RecoveredState recovered, ProtocolSettings settings) {
        boolean forced =
                SoleVoterRule.endsWithForcedConfiguration(recovered.log(), recovered.prevTerm());
        Raft raft = new Raft(recovered, settings.core(), settings.timeouts(), settings.probes());
        raft.disableAutomaticPromotion();
        Protocol protocol = new Protocol(raft, settings, forced);
        protocol.startup = forced ? Startup.FORCED : Startup.ORDINARY;
        return protocol;
    }

    /** Processes one input, and returns the outputs. It throws what {@link Raft#step} throws. */
    public List<ProtocolOutput> step(Facts facts, ProtocolInput input) {
        state.beginStep(facts);
        if (state.settings.quiesces()) {
            state.quiescence.onInput(input);
        }
        switch (input) {
            case ProtocolInput.TurnStarted(boolean tick) -> onTurnStarted(tick);
            case ProtocolInput.Core(var core, var payloads) -> onCoreInput(core, payloads);
            case ProtocolInput.Received(var from, var message) -> onReceived(from, message);
            case ProtocolInput.LeaseRead read -> onLeaseRead(read);
            case ProtocolInput.TimersPolled() -> campaignIfDue();
            case ProtocolInput.TimerExpired(var timer) -> {
                state.timers.expire(timer);
                campaignIfDue();
            }
            case ProtocolInput.ConnectionClosed(var peer) -> {
                if (peer.equals(raft.status().leader())) {
                    state.failover.onConnectionClosed(peer, raft.members());
                }
                state.reports.onConnectionChanged(peer);
                state.step(new Input.Lost(peer));
            }
            case ProtocolInput.ConnectionAccepted(var peer) -> {
                state.failover.onConnectionAccepted(peer);
                state.reports.onConnectionChanged(peer);
                search.onConnected(peer);
            }
            case ProtocolInput.ApplierPolled() ->
                    state.campaigns.releaseTimeoutNow(state.isCaughtUp(), state::emit);
            case ProtocolInput.LeadershipReviewed review -> reviewLeadership(review);
            case ProtocolInput.FitnessReviewed own -> {
                boolean unrepaired = !repairs.isStoring() && search.isStuck();
                if (!isQuiet()) {
                    state.handOvers.review(own, unrepaired || !state.hasUsableState());
                }
            }
            case ProtocolInput.HeartbeatsUnanswered() -> {
                if (state.isLeader()) {
                    state.stepDown(
                            "no quorum answers its heartbeats; check its links to the others");
                    onQuorumLost();
                }
            }
            case ProtocolInput.CommitStalled stall -> state.stalledCommits.review(stall);
            case ProtocolInput.Transfer transfer ->
                    state.transfers.request(transfer.id(), transfer.to());
            case ProtocolInput.ChangeSubmitted(var change) -> promotions.submit(change);
            case ProtocolInput.LearnersReviewed() -> promotions.promoteNext();
            case ProtocolInput.IdlenessReviewed review ->
                    state.quiescence.review(
                            review, isRepairing() || awaitsApplier() || promotions.holdsChanges());
            case ProtocolInput.SlowdownChanged(int factor) -> state.quiescence.setSlowdown(factor);
            case ProtocolInput.CommitRestored(long index) -> {
                if (!rebase.isPending() && !state.isBlocked()) {
                    state.restoreCommitIndex(index);
                }
            }
            case ProtocolInput.MachineStored(long index, long term) -> commitStored(index, term);
            case ProtocolInput.MachineOpened(long index, long term) ->
                    rebase.onMachineOpened(index, term);
            case ProtocolInput.RebaseWritten() -> rebase.onCheckpointWritten();
            case ProtocolInput.RebaseUnsupported() -> rebase.onUnsupported();
            case ProtocolInput.SnapshotAvailable() -> state.lostFollowers.offerSnapshot();
            case ProtocolInput.Started(var damaged) -> {
                damaged.forEach(state.damaged::add);
                rebase.onStarted();
            }
            case ProtocolInput.Repair repair -> onRepairInput(repair);
        }
        return state.finishStep();
    }

    private void onTurnStarted(boolean tick) {
        boolean restricted =
                rebase.isPending() || !state.readmission.isOpenFor(state.facts.admission());
        if (restricted) {
            rebase.replayLog();
        }
        if (tick && !(restricted ? holdsElectionTimer(state.facts.admission()) : isQuiet())) {
            boolean led = state.isLeader();
            state.step(new Input.Tick(coreTime(state.facts.now())), List.of());
            if (led && !state.isLeader()) {
                onQuorumLost();
            }
        }
        if (restricted && !state.mayVote() && state.isLeader()) {
            state.step(new Input.QuorumSilent());
        }
    }

    /**
     * A leader that loses its quorum twice in a short time lets the others campaign first. Its log
     * is the longest, so it would otherwise win again whenever its flapping links are up. One loss
     * is no evidence against its links, and the wait would prolong that outage.
     */
    private void onQuorumLost() {
        if (state.timers.isRunning(RuleTimer.QUORUM_LOST)) {
            state.letOthersCampaignFirst();
        }
        state.timers.start(RuleTimer.QUORUM_LOST, QUORUM_LOSS_TIMEOUTS * state.timeoutNanos);
    }

    private void onCoreInput(Input input, List<Payload> payloads) {
        Check.that(
                !(input instanceof Input.Receive)
                        && !(input instanceof Input.Read read && read.lease()),
                "messages and lease reads must pass the protocol's rules");
        boolean timer = input instanceof Input.Tick || input instanceof Input.ElectionElapsed;
        if (!timer || !holdsElectionTimer(state.facts.admission())) {
            state.step(input, payloads);
        }
    }

    private void onReceived(ServerId from, PeerMessage message) {
        if (!accepts(state.facts.admission(), message)) {
            return;
        }
        if (state.settings.quiesces()) {
            state.quiescence.onReceived(from, message);
        }
        if (message instanceof PeerMessage.Plain plain) {
            onCoreMessage(from, plain);
        } else if (message instanceof PeerMessage.Repair(long term, var repair)) {
            if (repair instanceof EntryRequest request) {
                repairs.onRequest(from, request);
            } else if (repair instanceof EntryResponse response) {
                repairs.onResponse(from, response);
                search.onResponse(from, term, response);
            } else if (repair instanceof RepairMessage.TurnRequest) {
                state.turns.onRequest(from);
            } else if (repair instanceof RepairMessage.TurnResponse response) {
                state.turns.onResponse(from, response);
            }
        } else if (message instanceof PeerMessage.Progress(var progress)) {
            state.reports.onMessage(from, progress);
            state.transfers.update();
            promotions.update();
        }
    }

    private void onCoreMessage(ServerId from, PeerMessage.Plain received) {
        Message message = received.message();
        if (message instanceof Message.Heartbeat) {
            message = state.readmission.sanitize(state.facts.admission(), message);
        }
        boolean passes =
                message instanceof Message.AppendEntries append
                        ? state.damaged.isEmpty()
                                || !repairs.takeFromLeader(from, append, received.payloads())
                        : isRoutine(message) || admitOccasional(from, message);
        if (passes) {
            if (message instanceof Message.Heartbeat || state.failover.hasSuspect()) {
                state.failover.onReceived(from, received);
            }
            state.step(new Input.Receive(from, message), received.payloads());
        }
    }

    /** Whether a cluster with a stable leader and no losses exchanges such messages. */
    public static boolean isRoutine(Message message) {
        return message instanceof Message.AppendEntries
                || message instanceof Message.AppendAccepted
                || message instanceof Message.Forward
                || message instanceof Message.Heartbeat
                || message instanceof Message.HeartbeatReply
                || message instanceof Message.ReadIndex
                || message instanceof Message.ReadIndexReply;
    }

    private boolean admitOccasional(ServerId from, Message message) {
        return switch (message) {
            case Message.AppendRejected rejected -> {
                state.lostFollowers.onRejected(from, rejected);
                if (state.settings.readmits().getAsBoolean()
                        && state.readmission.revealsLostEntries(from, rejected)) {
                    state.step(new Input.Lost(from));
                }
                yield true;
            }
            case Message.TimeoutNow(long term) -> admitTimeoutNow(from, term);
            default -> !state.failover.shouldDrop(message) && seedElection.admit(from, message);
        };
    }

    private boolean admitTimeoutNow(ServerId from, long term) {
        if (canLead() && !state.isCaughtUp()) {
            state.campaigns.holdTimeoutNow(from, term);
            return false;
        }
        return canLead();
    }

    /** A leader needs disk space for its first entry; without it, it could not even serve reads. */
    private boolean canLead() {
        return !state.facts.diskFull() && !state.isBlocked();
    }

    private void campaignIfDue() {
        if (holdsElectionTimer(state.facts.admission())) {
            return;
        }
        state.failover.poll(state.mayVote() && !state.facts.diskSlow() && canLead(), state::step);
        if (startup != Startup.DONE
                && SoleVoterRule.mayCampaignAtOnce(raft, startup == Startup.FORCED)) {
            state.step(new Input.ElectionElapsed());
        } else if (startup != Startup.DONE
                && state.settings.priority() instanceof LeaderPreference) {
            beginFirstElection();
        }
        startup = Startup.DONE;
    }

    /** In term 0 a member has answered no leader, so no lease rests on its stickiness. */
    private void beginFirstElection() {
        Status status = raft.status();
        if (status.currentTerm() > 0
                || status.role() != Standing.FOLLOWER
                || !state.mayVote()
                || !raft.members().isVoter(status.self())) {
            return;
        }
        state.step(new Input.LeaderSilent());
        ToIntFunction<ServerId> priority = state.settings.priority();
        int own = priority.applyAsInt(status.self());
        if (raft.members().voters().stream().allMatch(voter -> priority.applyAsInt(voter) <= own)) {
            state.step(new Input.ElectionElapsed());
        }
    }

    private void onLeaseRead(ProtocolInput.LeaseRead read) {
        if (slowdown() == 1) {
            state.waiver.onLeaseRead(read.ticket());
        }
        boolean lease =
                state.isLeader()
                        && leaseGuard.checkLeaseSafe(
                                raft.members(), read.timeoutsMillis(), state::warn)
                        && state.waiver.isLeaseUsable();
        if (lease) {
            state.step(new Input.Tick(coreTime(read.now())));
        }
        state.step(new Input.Read(read.ticket(), lease));
    }

    private void reviewLeadership(ProtocolInput.LeadershipReviewed review) {
        if (raft.status().leader() != null) {
            // A pre-vote that waited for the disk may have left since the leader became known.
            state.campaigns.onLeaderKnown();
        }
        boolean blocked = state.isBlocked() && state.isLeader() && !review.worthWaiting();
        if (state.timers.checkLasted(RuleTimer.BLOCKED_LEADERSHIP, blocked, search.giveUpNanos())) {
            state.stepDown("it cannot apply its log until that is repaired");
        } else if (review.diskStalled() && wouldOthersWriteFaster()) {
            state.stepDown("its disk does not complete writes");
        }
        promotions.update();
    }

    /** With slow disks an election takes several timeouts, so only a hung one is worth that. */
    private boolean wouldOthersWriteFaster() {
        return state.facts.stalled()
                || raft.members().voters().stream().noneMatch(state.reports::isEquallySlow);
    }

    /**
     * Ends a leader's replay without a quorum, because the follower that would complete one may be
     * waiting for the export. The machine stores only committed entries. A follower must not rely
     * on that, as its term may be older than the one that committed them.
     */
    private void commitStored(long index, long term) {
        Status status = raft.status();
        if (state.isLeader() && index > status.commitIndex() && index <= status.lastLogIndex()) {
            state.step(new Input.SnapshotReceived(new Snapshot(index, term, raft.members(index))));
        }
    }

    private void onRepairInput(ProtocolInput.Repair input) {
        switch (input) {
            case ProtocolInput.DamageFound(long first, long last, String where) ->
                    repairs.onDamaged(first, last, where);
            case ProtocolInput.CopiesRead(var entries, var payloads, String source) ->
                    repairs.store(entries, payloads, source);
            case ProtocolInput.CopiesStored(var entries, var payloads, String source) ->
                    repairs.onPersisted(entries, payloads, source);
            case ProtocolInput.SuspectsReviewed(boolean canRepair) ->
                    repairs.trustWhatIsKnown(canRepair);
            case ProtocolInput.SuspectsCovered(var snapshot) -> repairs.trustEntriesOf(snapshot);
            case ProtocolInput.SuspectsTrusted(long index) ->
                    state.repair(new RepairInput.Trusted(index));
            case ProtocolInput.StateReviewed review -> state.replacement.review(review);
            case ProtocolInput.RepairPolled peers -> search.poll(peers, repairs.isStoring());
        }
    }

    /** Whether any part of the member may act on a message. Progress reports change no term. */
    public boolean accepts(Admission admission, PeerMessage message) {
        return state.readmission.allows(admission, message)
                && (message instanceof PeerMessage.Progress
                        || (!rebase.isPending()
                                && TermValidator.isPlausible(message, raft.durableTerm())));
    }

    /** The applied index that a follower last reported to this leader, or -1. */
    public long reportedIndex(ServerId peer) {
        return state.reports.appliedIndex(peer);
    }

    /** Whether {@code peer} last reported that it has applied {@code index} and is not behind. */
    public boolean hasApplied(ServerId peer, long index) {
        return state.reports.hasApplied(peer, index);
    }

    /** Whether this leader has compacted the next entry that {@code follower} needs. */
    public boolean needsSnapshot(PeerStatus follower) {
        return state.needsSnapshot(follower);
    }

    /** Whether a follower may be on its way to store this leader's entry at {@code index}. */
    public boolean isAnyVoterCatchingUp(long index) {
        return state.stalledCommits.isAnyVoterCatchingUp(index);
    }

    /**
     * The checkpoint that is about to replace the log, so that nothing may be appended; or null.
     */
    public @Nullable Snapshot pendingRebase() {
        return rebase.checkpoint();
    }

    /** Whether the state machine has the state that {@link #pendingRebase} is to hold. */
    public boolean isRebaseDue() {
        return rebase.isDue();
    }

    /**
     * Whether followers that have lost their state wait for a {@link
     * ProtocolInput.SnapshotAvailable}.
     */
    public boolean hasLostFollowers() {
        return !state.lostFollowers.isEmpty();
    }

    /** Whether a {@link ProtocolInput.RepairPolled} has anything to do. */
    public boolean isRepairing() {
        return !state.damaged.isEmpty() || search.isActive();
    }

    /**
     * Whether a snapshot may be downloaded for a repair. It must not become durable before a term
     * that has committed it, or the member could restart with it and follow an older leader.
     *
     * @param coversSuspects see {@link ProtocolInput.SuspectsCovered}
     */
    public boolean mayDownload(Snapshot offer, long senderTerm, boolean coversSuspects) {
        Status status = raft.status();
        boolean committedHere =
                offer.lastIncludedIndex() <= status.commitIndex()
                        && raft.durableTerm() == status.currentTerm();
        // The commit index cannot pass a suspect entry, so the sender's term has to do.
        return committedHere
                || (coversSuspects
                        && repairs.hasLastEntryOf(offer)
                        && raft.durableTerm() >= senderTerm);
    }

    private boolean holdsElectionTimer(Admission admission) {
        return isQuiet() || rebase.isPending() || state.readmission.holdsElectionTimer(admission);
    }

    /** The time from {@code now} until an election may be due, usual or early. */
    public long nanosUntilElection(Admission admission, long now) {
        long early = state.failover.nanosUntilDue() - Math.max(0, state.timers.nanosUntil(now));
        return holdsElectionTimer(admission)
                ? Long.MAX_VALUE
                : Math.min(toRealNanos(raft.untilElection(coreTime(now))), early);
    }

    private long toRealNanos(long coreNanos) {
        return Math.min(coreNanos, Long.MAX_VALUE / slowdown()) * slowdown();
    }

    /** How many times slower than the real clock the core's runs while this member is awake. */
    public int slowdown() {
        return state.quiescence.slowdown();
    }

    /** Whether a {@link ProtocolInput.ApplierPolled} has anything to do. */
    public boolean awaitsApplier() {
        return state.campaigns.holdsTimeoutNow();
    }

    /** Whether no rule restricts this member or waits for anything, as of the last step. */
    public boolean isSteady() {
        return state.readmission.isOpenFor(state.facts.admission())
                && !rebase.isPending()
                && !state.failover.hasSuspect()
                && !awaitsApplier()
                && !isRepairing();
    }

    /** Whether this member neither sends nor expects heartbeats. */
    public boolean isQuiet() {
        return state.quiescence.isQuiet();
    }

    /** Whether a {@link ProtocolInput.IdlenessReviewed} should not wait for the next tick. */
    public boolean awaitsIdlenessReview() {
        return state.quiescence.awaitsReview();
    }

    /**
     * The time from the last step until a quiet member needs a review; may be {@link
     * Long#MAX_VALUE}.
     */
    public long nanosUntilWake() {
        return state.handOvers.nanosUntilDue();
    }

    /**
     * Converts {@code now} to the core's clock, which may be slowed, and leaves out the time spent
     * quiet.
     */
    public long coreTime(long now) {
        return state.quiescence.coreTime(now);
    }

    public boolean isPrefixLost() {
        return state.isPrefixLost();
    }

    public boolean isRunning(RuleTimer timer) {
        return state.timers.isRunning(timer);
    }

    /** The core, for reading only. */
    public Raft core() {
        return raft;
    }

    public DamagedEntries damaged() {
        return state.damaged;
    }

    /** Takes over {@code core}, with the rules in their initial state, for the model checker. */
    public static Protocol around(Raft core, ProtocolSettings settings) {
        return new Protocol(core, settings, false);
    }
}
