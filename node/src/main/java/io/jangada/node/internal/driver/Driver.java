package io.jangada.node.internal.driver;

import io.jangada.node.Clock;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Config;
import io.jangada.node.Frame;
import io.jangada.node.Observer;
import io.jangada.node.Outcome;
import io.jangada.node.Part;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.Replay;
import io.jangada.node.Stop;
import io.jangada.node.Transport;
import io.jangada.node.internal.apply.Applier;
import io.jangada.node.internal.apply.CommitDispatcher;
import io.jangada.node.internal.apply.LocalStateLoader;
import io.jangada.node.internal.apply.MachineMismatchException;
import io.jangada.node.internal.leadership.HandOverPolicy;
import io.jangada.node.internal.leadership.LeadershipTransfers;
import io.jangada.node.internal.leadership.SlowDiskDetector;
import io.jangada.node.internal.membership.ClusterVersionRaiser;
import io.jangada.node.internal.membership.MembershipChanges;
import io.jangada.node.internal.membership.MembershipTracker;
import io.jangada.node.internal.membership.PromotionGate;
import io.jangada.node.internal.membership.RemovedMemberGuard;
import io.jangada.node.internal.membership.VersionTracker;
import io.jangada.node.internal.progress.ApplyMonitor;
import io.jangada.node.internal.progress.FollowerTracker;
import io.jangada.node.internal.proposal.ForwardTimeout;
import io.jangada.node.internal.proposal.FragmentSender;
import io.jangada.node.internal.proposal.ProposalBatcher;
import io.jangada.node.internal.proposal.ProposalForwarder;
import io.jangada.node.internal.protocol.DamagedEntries;
import io.jangada.node.internal.protocol.LeaderFailureDetector;
import io.jangada.node.internal.protocol.LeaseReadGuard;
import io.jangada.node.internal.protocol.LeaseWaiver;
import io.jangada.node.internal.protocol.ReadmissionGate;
import io.jangada.node.internal.protocol.SoleVoterRule;
import io.jangada.node.internal.protocol.TermValidator;
import io.jangada.node.internal.queue.AdaptiveProposalLimit;
import io.jangada.node.internal.queue.DeadlineQueue;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.ForwardWindow;
import io.jangada.node.internal.queue.MessageSender;
import io.jangada.node.internal.queue.PendingProposals;
import io.jangada.node.internal.queue.PendingReads;
import io.jangada.node.internal.read.LagDetector;
import io.jangada.node.internal.read.ReadDispatcher;
import io.jangada.node.internal.recorder.FlightRecorderFormat;
import io.jangada.node.internal.recorder.RaftStepper;
import io.jangada.node.internal.repair.RepairCoordinator;
import io.jangada.node.internal.repair.RepairPeers;
import io.jangada.node.internal.session.SessionExpirer;
import io.jangada.node.internal.snapshot.LogRebase;
import io.jangada.node.internal.snapshot.SnapshotContext;
import io.jangada.node.internal.snapshot.SnapshotCoordinator;
import io.jangada.node.internal.snapshot.SnapshotRequests;
import io.jangada.node.internal.snapshot.SnapshotWorker;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.node.storage.Journal;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Input;
import io.jangada.raft.LostEntriesException;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.Output;
import io.jangada.raft.Raft;
import io.jangada.raft.Refusal;
import io.jangada.raft.RepairInput;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * The event loop around the Raft core: drains the inbox, steps the core with each event, and
 * executes the core's outputs in order. It runs on the Raft thread and owns the core; all other
 * threads reach the core through the inbox.
 */
public final class Driver<R> implements Part {
    /** A constant is interned with its class; the first use of a bare literal would allocate. */
    private static final String OUT_OF_MEMORY = "out of memory";

    private final Config config;
    private final Raft raft;
    private final RaftStepper recorder;
    private final Observer observer;
    private final Journal journal;
    private final MessageSender sender;
    private final Clock clock;
    private final DriverInbox inbox;
    private final PendingProposals<R> proposals;
    private final ReadDispatcher readDispatcher;
    private final CommitDispatcher<R> commitDispatcher;
    private final PendingReads reads;
    private final Applier<R> applier;
    private final Stop stop;
    private final LeadershipTransfers transfers;
    private final HandOverPolicy handOvers;
    private final ProgressCoordinator progress;
    private final PromotionGate promotions;
    private final boolean forced;
    private final ForwardTimeout forwardTimeout;
    private final LagDetector lagDetector;
    private final LocalStateLoader localState;
    private final LeaseReadGuard leaseReadGuard;
    private final LeaseWaiver leaseWaiver;
    private final LeaderFailureDetector failureDetector;
    private final AdaptiveProposalLimit proposalLimit;
    private final SnapshotCoordinator snapshots;
    private final RepairCoordinator repairs;
    private final SlowDiskDetector slowDisk;
    private final ProposalForwarder<R> forwarder;
    private final ProposalBatcher batcher = new ProposalBatcher();
    private final MembershipChanges membershipChanges;
    private final MembershipTracker membership;
    private final ReadmissionGate readmission;
    private final RemovedMemberGuard removedMembers;
    private final VersionTracker versions;
    private final ClusterVersionRaiser versionRaiser;
    private final SessionExpirer sessionExpirer;
    private final ListenerNotifier listeners;
    private final LatencyReporter latencies;
    private final FollowerTracker followers = new FollowerTracker();
    private final List<DeadlineQueue<?>> applyRequests;

    /** The last log index when the leader changed. A leader's own entries start there. */
    private long termStartIndex;

    /** The time of the current turn, which is later than the arrival of all its events. */
    private long turnNanos;

    private long lastTickNanos;
    private boolean soleVoterChecked;
    private @Nullable ServerId leader;
    private volatile boolean stopped;
    private volatile Status status;
    private volatile Members members;
    private volatile long leaderChanges;
    private @Nullable ServerId lastLeader;

    public Driver(Dependencies<R> dependencies) {
        this.config = dependencies.config();
        this.raft = dependencies.raft();
        this.recorder = dependencies.recorder();
        this.observer = dependencies.observer();
        this.journal = dependencies.journal();
        this.clock = dependencies.clock();
        this.lastTickNanos = clock.now() - config.tick();
        this.inbox = dependencies.inbox();
        this.proposals = dependencies.proposals();
        this.reads = dependencies.reads();
        this.applier = dependencies.applier();
        this.stop = dependencies.stop();
        this.sender = new MessageSender(dependencies.transport(), journal, inbox, config);
        DamagedEntries damaged = new DamagedEntries();
        this.commitDispatcher =
                new CommitDispatcher<>(
                        journal,
                        dependencies.applier(),
                        inbox,
                        config,
                        raft::term,
                        damaged,
                        dependencies.snapshot().lastIncludedIndex());
        this.latencies = dependencies.latencies();
        this.applyRequests = dependencies.applyRequests();
        this.listeners = new ListenerNotifier(config.self(), this::requestTurn);
        this.snapshots =
                new SnapshotCoordinator(
                        new SnapshotContext(
                                config,
                                raft,
                                this::step,
                                journal,
                                dependencies.snapshotWorker(),
                                dependencies.applier()),
                        commitDispatcher,
                        dependencies.snapshot(),
                        this::requestTurn,
                        lastTickNanos);
        snapshots.installer().start(dependencies.snapshot(), raft.status().commitIndex());
        this.readDispatcher =
                new ReadDispatcher(dependencies.reads(), dependencies.applier()::read, config);
        this.slowDisk = dependencies.slowDisk();
        this.forwardTimeout = new ForwardTimeout(config.core().electionTimeoutMin());
        this.lagDetector = new LagDetector(config.core().electionTimeoutMin());
        this.localState = new LocalStateLoader(applier);
        this.leaseReadGuard =
                new LeaseReadGuard(config.core(), dependencies.transport()::electionTimeoutMillis);
        this.leaseWaiver = new LeaseWaiver(dependencies.shortcuts());
        this.failureDetector =
                new LeaderFailureDetector(config, dependencies.shortcuts(), clock.now());
        this.proposalLimit =
                new AdaptiveProposalLimit(
                        config.proposalsMax(),
                        config.proposalWaitMax(),
                        config.core().appendBytesMax());
        this.forwarder =
                new ProposalForwarder<>(
                        config,
                        dependencies.boot(),
                        proposals,
                        new FragmentSender(
                                config.core(), journal, applier.entries()::assembledBytes),
                        new ForwardWindow(journal.queueBytesMax()));
        this.membershipChanges =
                new MembershipChanges(
                        dependencies.boot(),
                        config.requestTimeout(),
                        (to, message) -> sender.send(to, message, List.of()));
        this.versions = new VersionTracker(config, applier.state());
        this.readmission = new ReadmissionGate(dependencies.transport().bootGuard(), raft);
        this.versionRaiser =
                new ClusterVersionRaiser(
                        config.self(),
                        applier.state(),
                        versions,
                        config.core().electionTimeoutMin(),
                        this::startReadRound,
                        readmission::absentFounders);
        this.sessionExpirer =
                new SessionExpirer(
                        applier.state().sessions(), journal.payloadBytesMax() - ProposalId.BYTES);
        this.removedMembers = new RemovedMemberGuard(applier.state(), inbox::publishRemoved);
        this.membership =
                new MembershipTracker(
                        config.self(),
                        config.core().heartbeat(),
                        dependencies.transport(),
                        dependencies.stop(),
                        removedMembers,
                        membershipChanges::onCommitted);
        RepairPeers peers =
                new RepairPeers(config, raft, applier.state(), versions, readmission, sender);
        this.repairs =
                new RepairCoordinator(
                        new RepairCoordinator.Collaborators(
                                raft,
                                journal,
                                inbox,
                                damaged,
                                peers,
                                readmission,
                                snapshots,
                                commitDispatcher,
                                this::step,
                                this::stepRepair,
                                applier,
                                () -> proposeEmptyEntry(dependencies.boot())),
                        config.core().electionTimeoutMin());
        this.progress =
                new ProgressCoordinator(dependencies, sender, repairs::isBlocked, lastTickNanos);
        this.transfers = new LeadershipTransfers(config, raft, progress.reports(), this::transfer);
        this.handOvers = new HandOverPolicy(config, raft, transfers);
        this.promotions =
                new PromotionGate(
                        raft, progress.reports(), this::stepChange, this::refusePromotion);
        this.forced = dependencies.forced();
        planRebase();
        this.status = raft.status();
        this.members = raft.members();
        membership.update(raft, status.commitIndex(), clock.now());
    }

    private void planRebase() {
        try {
            if (readmission.mayVote()) { // Otherwise its log may end in an outdated configuration.
                snapshots.strategy().planRebase(forced);
            }
        } catch (MachineMismatchException mismatch) {
            inbox.report(
                    new DriverInbox.FatalError(String.valueOf(mismatch.getMessage()), mismatch));
        }
    }

    /**
     * The driver's collaborators and initial state.
     *
     * @param forced see {@link LogRebase#endsWithForcedConfiguration}
     * @param shortcuts whether to replace a failed leader early; see {@link LeaderFailureDetector}.
     *     It also enables the {@link ProgressCoordinator} and the {@link SoleVoterRule}
     */
    public record Dependencies<R>(
            Config config,
            long boot,
            Raft raft,
            RaftStepper recorder,
            Observer observer,
            LatencyReporter latencies,
            Journal journal,
            Transport transport,
            Clock clock,
            DriverInbox inbox,
            PendingProposals<R> proposals,
            PendingReads reads,
            Applier<R> applier,
            List<DeadlineQueue<?>> applyRequests,
            SnapshotWorker snapshotWorker,
            Snapshot snapshot,
            boolean forced,
            SlowDiskDetector slowDisk,
            boolean shortcuts,
            Stop stop) {}

    @Override
    public boolean turn() {
        if (stopped) {
            return false;
        }
        try {
            return work();
        } catch (LostEntriesException lost) {
            stopOnLostEntries(lost);
            return false;
        } catch (RuntimeException | Error broken) {
            boolean memory =
                    broken instanceof OutOfMemoryError; // There may be no memory for a message.
            failStop(memory ? OUT_OF_MEMORY : "an invariant does not hold: " + broken, broken);
            return false;
        }
    }

    private void requestTurn() {
        inbox.report(new DriverInbox.TurnRequested());
    }

    private void stopOnLostEntries(LostEntriesException lost) {
        UncheckedIOException unrecorded = null;
        try {
            readmission.onEntriesLost();
        } catch (UncheckedIOException failure) {
            unrecorded = failure;
        }
        failStop(DataLossMessages.entriesMissing(config.self(), lost), unrecorded);
    }

    /**
     * Wakes the driver exactly at its election deadline. Two members that only checked the time at
     * the same ticks would campaign together and split the vote.
     */
    @Override
    public long patience(long defaultNanos) {
        long now = clock.now();
        long next = Math.min(untilElection(now), batcher.nanosUntilDue(now));
        next = Math.min(next, progress.nanosUntilDue());
        return stopped ? defaultNanos : Math.clamp(next, 0, defaultNanos);
    }

    private long untilElection(long now) {
        return holdsElectionTimer()
                ? Long.MAX_VALUE
                : Math.min(raft.untilElection(now), failureDetector.nanosUntilDue(now));
    }

    private boolean holdsElectionTimer() {
        return readmission.holdsElectionTimer() || snapshots.strategy().isRebasing();
    }

    private boolean work() {
        UncheckedIOException unwritten = readmission.diskFailure();
        if (unwritten != null) {
            failStop(String.valueOf(unwritten.getMessage()), unwritten.getCause());
            return false;
        }
        progress.releaseTimeoutNow(clock, inbox);
        List<DriverInbox.Event> events = inbox.drain();
        // Read the clock after draining. Otherwise a message could be dated before it was sent, and
        // a member that paused in between could elect a new leader during the old leader's lease.
        long now = clock.now();
        turnNanos = now;
        boolean ticked = now - lastTickNanos >= config.tick() || untilElection(now) <= 0;
        if (ticked) {
            forwarder.unblock();
        }
        int handled = 0;
        try {
            if ((ticked || !events.isEmpty()) && !holdsElectionTimer()) {
                step(new Input.Tick(now), List.of());
            }
            if (isLeader() && !readmission.mayVote()) {
                step(new Input.QuorumSilent());
            }
            while (!stopped && handled < events.size()) {
                handle(events.get(handled++));
            }
        } finally {
            DriverInbox.failRequests(events.subList(handled, events.size()));
        }
        if (stopped) {
            return false;
        }
        if (ticked && !holdsElectionTimer()) {
            boolean mayCampaign =
                    readmission.mayVote()
                            && !slowDisk.isSlow()
                            && !isDiskFull()
                            && !repairs.isBlocked();
            failureDetector.poll(now, mayCampaign, this::step);
            campaignIfSoleVoter();
        }
        if (ticked
                && forwardTimeout.checkExpired(
                        now, hasForwardedProposals(), proposals.appliedSequence())) {
            forwarder.resendNewest();
        }
        forwarder.collect();
        boolean due =
                batcher.checkDue(now, forwarder.unsentCount(), forwarder.newestProposedAt(now));
        boolean proposed = due && propose(now);
        proposals.setWakeThreshold(batcher.armTimer(now));
        boolean read = readDispatcher.dispatch(now, ticked, this::requestRead);
        if (ticked) {
            lastTickNanos = now;
            expire(now);
            proposalLimit.observeApplier(now, committedIndex(), applier.lastApplied());
            proposals.updateLimit(now, proposalLimit);
            reviewLeadership(now);
            reviewPromotions(now);
            expireSessions(now);
            snapshots.tick(now);
            if (lagDetector.update(now, raft.status(), raft.durableTerm())
                    || repairs.isApplyPaused()) {
                failReads(Reason.BEHIND);
            }
        }
        boolean worked = proposed || read || !events.isEmpty();
        if (worked || ticked) {
            if (isCaughtUpLeader()) {
                versionRaiser.raiseIfAllowed(now, raft.members(), this::proposeNodeCommand);
            }
            repairs.update(now);
            localState.update(raft, this::restoreCommitIndex);
            sender.flush();
            finishTurn(now, ticked);
        }
        return worked;
    }

    private void campaignIfSoleVoter() {
        if (!soleVoterChecked
                && progress.isEnabled()
                && SoleVoterRule.mayCampaignAtOnce(raft, forced)) {
            step(new Input.ElectionElapsed());
        }
        soleVoterChecked = true;
    }

    private boolean propose(long now) {
        long lingerNanos = Math.clamp(applier.lingerNanos(), 0, config.tick());
        // A follower lingers half as long, because its batch lingers again at the leader.
        List<DriverInbox.FrameReceived> forwards =
                batcher.release(now, isLeader() ? lingerNanos : lingerNanos / 2);
        forwards.forEach(this::receive);
        return forwarder.sendBatches(
                        now,
                        () -> leader != null && !journal.full() && leavesRoomForForwards(),
                        this::step)
                || !forwards.isEmpty();
    }

    /** A leader's own proposals can wait, whereas it drops forwarded ones at a full queue. */
    private boolean leavesRoomForForwards() {
        return journal.queuedBytes()
                        <= Math.max(ForwardWindow.BYTES_MIN, journal.queueBytesMax() / 2)
                || !isLeader();
    }

    /** Whether this member leads and has applied all entries of earlier terms. */
    private boolean isCaughtUpLeader() {
        return isLeader() && applier.lastApplied() >= termStartIndex;
    }

    /** Whether the log or a durable state machine lacks disk space. Any thread. */
    public boolean isDiskFull() {
        return journal.isDiskFull() || applier.isDiskFull();
    }

    /** Clients cannot use their sessions while the disk is full, so that time is not idle time. */
    private void expireSessions(long now) {
        if (isDiskFull()) {
            sessionExpirer.restartTimers();
        } else if (isCaughtUpLeader()) {
            sessionExpirer.expireIdle(now, expiry -> proposeNodeCommand(EntryCodec.encode(expiry)));
        }
    }

    private void startReadRound() {
        var unused = reads.offerWithoutApply();
    }

    /** Appends a node command to the leader's log. Returns false if that is not possible now. */
    private boolean proposeNodeCommand(Payload payload) {
        long before = raft.status().lastLogIndex();
        if (!journal.full()) {
            step(new Input.Propose(0, Sizes.of(payload.size())), List.of(payload));
        }
        return raft.status().lastLogIndex() > before;
    }

    private void reviewPromotions(long now) {
        promotions.update(now);
        Members next = progress.isEnabled() ? promotions.nextPromotion() : null;
        if (next != null) {
            handle(
                    new DriverInbox.ChangeRequested(
                            raft.members(), next, new CompletableFuture<>()));
        }
    }

    private void submitChange(Input.ChangeMembers change) {
        promotions.submit(change, turnNanos);
    }

    private void refusePromotion(long ticket) {
        membershipChanges.onRejected(ticket, Refusal.NOT_CAUGHT_UP, raft.durableTerm());
    }

    private void proposeEmptyEntry(long boot) {
        boolean unused = proposeNodeCommand(EntryCodec.emptyEntry(config.self(), boot));
    }

    /** Steps the core, unless the input is a membership change that adds an unusable member. */
    private void stepChange(Input input) {
        if (input instanceof Input.ChangeMembers(var ticket, var expected, var next)
                && expected.equals(raft.members())) {
            // Programs for version 1 may add a member first, and supply its address afterwards.
            Refusal why =
                    membership.addsMemberWithoutAddress(expected, next)
                                    && applier.state().clusterVersion() > ClusterVersion.INITIAL
                            ? Refusal.BAD_CONFIGURATION
                            : removedMembers.check(expected, next, isCaughtUpLeader());
            if (why != null) {
                membershipChanges.onRejected(ticket, why, raft.durableTerm());
                return;
            }
        }
        step(input);
    }

    private void requestRead(long ticket, ReadMode mode) {
        if (mode == ReadMode.LEASE) {
            leaseWaiver.onLeaseRead(ticket);
        }
        boolean lease =
                mode == ReadMode.LEASE
                        && isLeader()
                        && leaseReadGuard.checkLeaseSafe(raft.members())
                        && leaseWaiver.isLeaseUsable();
        if (lease) {
            // The lease must be valid at a time after the read arrived, however long this turn
            // took.
            step(new Input.Tick(clock.now()));
        }
        step(new Input.Read(ticket, lease));
    }

    private void reviewLeadership(long now) {
        boolean diskFull = isDiskFull();
        slowDisk.update(now, journal.writeInFlightNanos(now), raft.status());
        boolean damaged = repairs.shouldHandOver(now) || snapshots.strategy().shouldHandOver(now);
        boolean diskHealthy = !diskFull && !damaged && !slowDisk.isSlow();
        List<ServerId> successors = progress.tick(now);
        if (diskFull || damaged || slowDisk.shouldTransfer()) {
            successors = LeadershipTransfers.respondingVoters(raft);
        }
        transfers.update(now);
        handOvers.transferIfUnfit(successors, diskHealthy && !progress.monitor().isBehind(), now);
        handOvers.transferToHigherPriority(now);
        if (repairs.checkLeadershipFutile(isLeader(), now) || slowDisk.shouldStepDown()) {
            // The core treats this like a lost quorum: it steps down so that another member can
            // lead.
            step(new Input.QuorumSilent(), List.of());
        }
    }

    /** Whether a proposal of this member was forwarded to another member and is not applied yet. */
    private boolean hasForwardedProposals() {
        return leader != null
                && !leader.equals(config.self())
                && proposals.pending() > forwarder.unsentCount();
    }

    private void handle(DriverInbox.Event event) {
        switch (event) {
            case DriverInbox.FrameReceived received -> {
                if (!batcher.tryHold(received)) {
                    receive(received);
                }
            }
            case DriverInbox.ConnectionLost(var peer) -> {
                if (peer.equals(leader)) {
                    forwarder.resendAll();
                    failureDetector.onConnectionClosed(peer, members, turnNanos);
                }
                versionRaiser.onConnectionChanged(peer);
                progress.reports().onConnectionChanged(peer);
                sender.discardQueued(peer);
                step(new Input.Lost(peer), List.of());
            }
            case DriverInbox.VersionsAdvertised(var peer, var support) -> {
                versions.onAdvertised(peer, support, members);
                if (versions.isInitialVersionHeld(peer)) {
                    readmission.onVersionHeld();
                }
                repairs.onConnected(peer, turnNanos);
                failureDetector.onConnectionAccepted(peer);
                progress.reports().onConnectionChanged(peer);
                versionRaiser.onConnectionChanged(peer);
            }
            case DriverInbox.RemovalReported(var by) -> membership.onRemovalReported(by);
            case DriverInbox.IncarnationRefused(var by) ->
                    failStop(DataLossMessages.incarnationRefused(config.self(), by), null);
            case DriverInbox.EntriesPersisted(var write) ->
                    step(new Input.LogPersisted(write), List.of());
            case DriverInbox.HardStateSaved(var hard) -> {
                step(new Input.HardStatePersisted(hard));
                snapshots.saver().writeIfDurable();
            }
            case DriverInbox.EntriesApplied(var index, var bytes) -> {
                step(new Input.Applied(index), List.of());
                commitDispatcher.onApplied(bytes);
                snapshots.onApplied(index, bytes);
            }
            case DriverInbox.SnapshotCaptured taken ->
                    snapshots.saver().onCaptured(taken, clock.now());
            case DriverInbox.SnapshotFailed failed -> {
                snapshots.onFailed(failed, turnNanos);
                stop.snapshotFailed(failed.index(), failed.cause());
            }
            case DriverInbox.DurableEvent durable ->
                    snapshots.strategy().onDurableEvent(durable, clock.now());
            case DriverInbox.RepairEvent repair -> repairs.onEvent(repair);
            case DriverInbox.SnapshotWritten(var index) -> snapshots.onWritten(index);
            case DriverInbox.SnapshotCorrupt(var where) -> snapshots.saver().onCorrupt(where);
            case DriverInbox.SnapshotDownloaded(var one) -> repairs.onDownloaded(one, turnNanos);
            case DriverInbox.SendRequested(var to, var message, var payloads) ->
                    sender.send(to, message, payloads);
            case DriverInbox.FetchedToSend fetched -> {
                if (!sender.onFetched(fetched)) {
                    sender.discardQueued(fetched.to());
                    step(new Input.Lost(fetched.to()), List.of());
                }
            }
            case DriverInbox.FetchedToApply fetched -> commitDispatcher.onFetched(fetched);
            case DriverInbox.ChangeRequested change ->
                    membershipChanges.begin(
                            change,
                            clock.now(),
                            isLeader(),
                            leader,
                            raft.durableTerm(),
                            this::submitChange);
            case DriverInbox.TransferRequested transfer -> transfers.request(transfer, turnNanos);
            case DriverInbox.TurnRequested() -> {}
            case DriverInbox.FatalError(var what, var cause) -> failStop(what, cause);
        }
    }

    private void receive(DriverInbox.FrameReceived received) {
        Frame frame = received.frame();
        if (!readmission.allows(frame.message())
                || failureDetector.shouldDrop(frame.message(), turnNanos)) {
            return;
        }
        if (progress.tryHandle(received.from(), frame.message(), frame.payloads())) {
            transfers.update(turnNanos);
            promotions.update(turnNanos);
            return;
        }
        if (readmission.revealsLostEntries(received.from(), frame.message())) {
            step(new Input.Lost(received.from()));
        }
        if (screenMessage(received.from(), frame.message(), frame.payloads())) {
            Message message = readmission.sanitize(LeaseWaiver.removeFrom(frame.message()));
            versionRaiser.onReceived(received.from(), message);
            failureDetector.onReceived(received.from(), message, turnNanos);
            step(new Input.Receive(received.from(), message), frame.payloads());
        }
    }

    private boolean isLeader() {
        return config.self().equals(leader);
    }

    /**
     * Handles the messages that bypass the core and drops invalid ones. Returns true if the core
     * should receive the message.
     */
    private boolean screenMessage(ServerId from, Message message, List<Payload> payloads) {
        if (!TermValidator.isPlausible(message, raft.durableTerm())
                || snapshots.strategy().isRebasing()
                || repairs.tryHandle(from, message, payloads, turnNanos)
                || membershipChanges.tryHandle(
                        from, message, clock.now(), isLeader(), this::submitChange)) {
            return false;
        }
        return switch (message) {
            case Message.AppendRejected r -> {
                snapshots.onAppendRejected(from, r);
                yield true;
            }
            case Message.FetchSnapshot r -> {
                snapshots.onChunkRequest(from, r, lastTickNanos);
                yield false;
            }
            case Message.SnapshotChunk r -> {
                snapshots.worker().onChunkResponse(from, r, payloads);
                yield false;
            }
            // Dropping is safe, since the sender retries, and it keeps the disk queue bounded.
            case Message.Forward ignored ->
                    !journal.full() && areValidCommands(payloads, journal.payloadBytesMax());
            case Message.AppendEntries append -> {
                lagDetector.observeLeaderCommit(append.leaderCommit());
                lagDetector.observeTraffic(turnNanos, payloads);
                yield MembershipChanges.configurationsMatch(append, payloads)
                        && !repairs.takeFromLeader(from, append, payloads);
            }
            // A leader needs disk space for its first entry; without it, it could not even serve
            // reads.
            case Message.TimeoutNow timeoutNow ->
                    !isDiskFull()
                            && !repairs.isBlocked()
                            && progress.admitTimeoutNow(from, timeoutNow, turnNanos);
            default -> true;
        };
    }

    /**
     * Checks forwarded payloads. One that is malformed or too large for the WAL would stop every
     * member if it were appended, and only the leader may propose a node command.
     */
    private static boolean areValidCommands(List<Payload> forwarded, long bytesMax) {
        return forwarded.stream()
                .allMatch(
                        payload -> EntryCodec.isForwardable(payload) && payload.size() <= bytesMax);
    }

    private void transfer(long ticket, ServerId to) {
        step(new Input.Transfer(ticket, to), List.of());
    }

    private void step(Input input) {
        step(input, List.of());
    }

    /**
     * Steps the core and executes its outputs. {@code payloads} are the bytes that belong to {@code
     * input}.
     */
    private void step(Input input, List<Payload> payloads) {
        observer.stepping(raft, input);
        List<Output> outputs = recorder.step(raft, input);
        observer.stepped(raft, input, payloads, outputs);
        for (Output output : outputs) {
            execute(output, input, payloads);
        }
    }

    private void stepRepair(RepairInput input) {
        recorder.interrupt();
        List<Output> outputs = raft.repair(input);
        observer.repaired(raft, input, outputs);
        for (Output output : outputs) {
            execute(output, null, List.of());
        }
    }

    private void restoreCommitIndex(long index) {
        if (!snapshots.strategy().isRebasing() && !repairs.isBlocked()) {
            recorder.interrupt();
            List<Output> outputs = raft.restoreCommitIndex(index);
            observer.commitIndexRestored(raft, outputs);
            outputs.forEach(output -> execute(output, null, List.of()));
        }
    }

    /** {@code input} is null for a step that has no {@link Input}, such as a repair. */
    private void execute(Output output, @Nullable Input input, List<Payload> payloads) {
        switch (output) {
            case Output.SaveHardState(var hardState) -> journal.save(hardState);
            case Output.Append append -> {
                journal.append(
                        append.write(),
                        append.entries(),
                        payloadsForAppend(append, input, payloads),
                        append.truncates());
                repairs.onAppended(append.entries());
                forwarder.onAppended();
                latencies.onAppended(append.entries().last(), raft);
            }
            case Output.Send(var to, var message) -> send(to, message, payloads);
            case Output.Commit(var index) -> {
                commitDispatcher.commit(index);
                latencies.onCommitted(index, raft);
            }
            case Output.ReadReady(var ticket, var readIndex) -> {
                leaseWaiver.onReadConfirmed(ticket);
                readDispatcher.onReadReady(ticket, readIndex);
            }
            case Output.Refuse(var ticket, var why) -> {
                forwarder.onRejected(why);
                readDispatcher.onRejected(ticket);
                transfers.onRejected(ticket, why);
                membershipChanges.onRejected(ticket, why, raft.durableTerm());
            }
            case Output.Reconfigured(var next) -> {
                members = next;
                membership.onReconfigured();
                readmission.onReconfigured(next);
            }
            case Output.ChangeEnded(var ticket, var done) ->
                    membershipChanges.onEnded(ticket, done, raft.durableTerm());
            case Output.Changed(var standing, var term, var leader) -> onLeaderChanged(leader);
            case Output.TransferEnded(var ticket, var done) -> {
                // Publish the status first: the caller may ask for the leader as soon as its future
                // completes.
                status = raft.status();
                transfers.onEnded(ticket, done ? status.leader() : null);
            }
            case Output.FetchSnapshot fetch -> snapshots.installer().fetch(fetch);
            case Output.Restore restore -> {
                if (restore.write() > 0) {
                    repairs.onLogReset();
                }
                snapshots.installer().restore(restore);
            }
        }
    }

    /**
     * Returns the payloads for an append. A no-op has no bytes, a leader's own configuration entry
     * is encoded here, and all other payloads came with the input.
     */
    private static List<Payload> payloadsForAppend(
            Output.Append append, @Nullable Input input, List<Payload> payloads) {
        if (append.noop()) {
            return List.of(Payload.NO_OP);
        }
        if (input
                instanceof
                Input.Receive(
                        var from,
                        Message.AppendEntries(
                                var term,
                                var prevLogIndex,
                                var prevLogTerm,
                                var leaderCommit,
                                var sent))) {
            int skipped = (int) (append.entries().first() - sent.first());
            return payloads.subList(skipped, skipped + append.entries().count());
        }
        SortedMap<Long, Members> configurations = append.entries().configurations();
        return configurations.isEmpty()
                ? payloads
                : configurations.values().stream().map(Payload::of).toList();
    }

    private void send(ServerId to, Message message, List<Payload> payloads) {
        versionRaiser.onSent(message);
        switch (message) {
            case Message.AppendEntries append -> {
                if (!sender.send(to, append)) {
                    inbox.lost(to);
                }
            }
            case Message.Forward forward -> {
                lagDetector.observeTraffic(turnNanos, payloads);
                forwarder.onForwarded(sender.send(to, forward, payloads));
            }
            case Message.InstallSnapshot offer -> {
                Message full = snapshots.toOffer(to, offer, lastTickNanos);
                if (full != null && readmission.allows(full)) {
                    sender.send(to, full, List.of());
                }
            }
            default -> {
                if (readmission.allows(message) && progress.admitOutgoing(message, turnNanos)) {
                    failureDetector.onSent(to, message, turnNanos);
                    sender.send(to, leaseWaiver.addTo(message), List.of());
                }
            }
        }
    }

    /**
     * Also called when the same leader starts a new term, because proposals of the old term may be
     * lost.
     */
    private void onLeaderChanged(@Nullable ServerId newLeader) {
        leader = newLeader;
        termStartIndex = raft.status().lastLogIndex();
        failureDetector.reset();
        latencies.onLeaderChanged();
        progress.onLeaderChanged(newLeader);
        versionRaiser.onLeaderChanged();
        sessionExpirer.restartTimers();
        membership.onLeaderChanged(newLeader);
        forwarder.unblock();
        if (newLeader != null) {
            forwarder.resendAll();
            if (!newLeader.equals(lastLeader)) {
                lastLeader = newLeader;
                leaderChanges = leaderChanges() + 1;
            }
        }
        readDispatcher.retryRejected();
    }

    private void expire(long now) {
        forwarder.expire(now);
        proposals.failUndelivered(now, Reason.TIMED_OUT);
        membershipChanges.expire(now);
        applyRequests.forEach(queue -> queue.expire(now));
        snapshots.saver().requests().queue().expire(now);
        ReadOutcome failure = new ReadOutcome.Refused(Reason.TIMED_OUT);
        applier.removeExpiredReads(now).forEach(batch -> reads.complete(batch, failure));
    }

    private void finishTurn(long now, boolean ticked) {
        Status next = raft.status();
        commitDispatcher.dispatch(next.durableIndex());
        inbox.setAwaitsApplier(commitDispatcher.holdsEntriesBack() || forwarder.isWindowFull());
        membership.update(raft, next.commitIndex(), now);
        readmission.update(next);
        followers.update(raft, next, progress.reports(), ticked);
        status = next;
        versions.update(now, members, leader != null);
        snapshots.serveRequests(now, next);
        boolean catchingUp = isLeader() && next.lastApplied() < termStartIndex;
        listeners.update(catchingUp ? null : leader, next.currentTerm(), membership.committed());
    }

    /**
     * Stops the member permanently and calls the fatal error handler. No output is executed after
     * this.
     */
    private void failStop(String what, @Nullable Throwable cause) {
        if (!stopped) {
            try {
                stopAndFailRequests();
                if (cause != null && applier.failedIndex(cause) > 0) {
                    stop.applyFailed(applier.failedIndex(cause), cause);
                }
            } finally { // Even if failing the requests ran out of memory.
                stop.fatal(what, cause);
            }
        }
    }

    /**
     * Fails all pending and future requests with {@link Reason#STOPPED}. Later turns do nothing.
     */
    public void stopAndFailRequests() {
        stopped = true;
        Outcome<R> refused = new Outcome.Refused<>(Reason.STOPPED);
        proposals.stop().forEach(pending -> pending.future.complete(refused));
        proposals.failUndelivered(Long.MAX_VALUE, Reason.STOPPED);
        reads.stop();
        failReads(Reason.STOPPED);
        applier.stop();
        versions.endStartupWait();
        transfers.failAll();
        membershipChanges.failAll();
        snapshots.saver().discardDeferred();
        DriverInbox.failRequests(inbox.drain());
        applyRequests.forEach(DeadlineQueue::stop);
        snapshots.saver().requests().queue().stop();
        listeners.stop();
    }

    /** Fails all pending reads, at whichever stage they are. */
    private void failReads(Reason why) {
        ReadOutcome failure = new ReadOutcome.Refused(why);
        reads.take(Long.MAX_VALUE).forEach(batch -> reads.complete(batch, failure));
        readDispatcher.removeAll().forEach(batch -> reads.complete(batch, failure));
        applier.removeExpiredReads(Long.MAX_VALUE).forEach(batch -> reads.complete(batch, failure));
    }

    public RepairCoordinator repairs() {
        return repairs;
    }

    public LocalStateLoader localState() {
        return localState;
    }

    public VersionTracker versions() {
        return versions;
    }

    public ListenerNotifier listeners() {
        return listeners;
    }

    public ApplyMonitor applyMonitor() {
        return progress.monitor();
    }

    public FollowerTracker followers() {
        return followers;
    }

    public SnapshotRequests snapshotRequests() {
        return snapshots.saver().requests();
    }

    public Status status() {
        return status;
    }

    /** The latest configuration in this member's log, committed or not. */
    public Members members() {
        return members;
    }

    /** The number of proposals that have not been passed to a leader yet. Raft thread only. */
    public int unsentProposals() {
        return forwarder.unsentCount();
    }

    /**
     * Encodes the core's state in the form of {@link Replay.End}. Call it only between two turns.
     */
    public Bytes encodeState() {
        return raft.encode(FlightRecorderFormat.COMPARED_ENTRIES);
    }

    public long unappliedBytes() {
        return commitDispatcher.unappliedBytes();
    }

    public long committedIndex() {
        return commitDispatcher.commitIndex();
    }

    public long snapshotsWritten() {
        return snapshots.saver().completedWrites();
    }

    public long snapshotsRestored() {
        return commitDispatcher.restoreCount();
    }

    public long leaderChanges() {
        return leaderChanges;
    }

    /** Whether this member lags so far that clients should use another one. */
    public boolean isBehind() {
        return lagDetector.isLagging() || repairs.isReplacingState() || isRefused();
    }

    /** Whether the cluster refuses this member's data directory. Any thread. */
    public boolean isRefused() {
        return readmission.isRefused();
    }

    public boolean isStopped() {
        return stopped;
    }
}
