package io.jangada.node.internal.driver;

import io.jangada.node.Config;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Frame;
import io.jangada.node.Reason;
import io.jangada.node.VersionSupport;
import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.apply.CommitDispatcher;
import io.jangada.node.internal.apply.MachineMismatchException;
import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.internal.context.KnownLeader;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.leadership.LeadershipCoordinator;
import io.jangada.node.internal.membership.MembershipChanges;
import io.jangada.node.internal.membership.MembershipCoordinator;
import io.jangada.node.internal.membership.VersionTracker;
import io.jangada.node.internal.observe.Instruments;
import io.jangada.node.internal.progress.DiskStage;
import io.jangada.node.internal.progress.ProgressMonitor;
import io.jangada.node.internal.proposal.ProposalCoordinator;
import io.jangada.node.internal.protocol.Facts;
import io.jangada.node.internal.protocol.Protocol;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.protocol.ProtocolOutput;
import io.jangada.node.internal.protocol.ProtocolSettings;
import io.jangada.node.internal.protocol.admission.Admission;
import io.jangada.node.internal.protocol.admission.Divergence;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.MessageSender;
import io.jangada.node.internal.queue.RequestQueue;
import io.jangada.node.internal.read.ReadDispatcher;
import io.jangada.node.internal.recorder.FlightRecorder;
import io.jangada.node.internal.repair.RepairCoordinator;
import io.jangada.node.internal.runtime.Agent;
import io.jangada.node.internal.runtime.RandomSource;
import io.jangada.node.internal.snapshot.SnapshotContext;
import io.jangada.node.internal.snapshot.SnapshotCoordinator;
import io.jangada.node.internal.snapshot.SnapshotSaver;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.node.internal.wire.PeerCodec;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.LostEntriesException;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.RecoveredState;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The event loop around the {@link Protocol}: drains the inbox, steps the protocol, and executes
 * its outputs in order. It routes each event and output to the agent that it concerns, and decides
 * nothing. It runs on the Raft thread; all other threads reach the protocol through the inbox.
 *
 * <p>A <em>steady</em> turn only replicates: inbox, batch, step, outputs. Everything else, such as
 * repair, membership and the listeners, runs in the <em>review</em> that ends any other turn. A
 * tick, an occasional event or output, and a feature with work in progress each ask for one.
 */
public final class Driver<R> implements Agent, ProtocolRunner {
    private static final System.Logger LOG = System.getLogger(Protocol.class.getName());

    /** A constant is interned with its class; the first use of a bare literal would allocate. */
    private static final String OUT_OF_MEMORY = "out of memory";

    /** Writes wait while a TimeoutNow is held, and an applied batch need not wake the driver. */
    private static final long APPLIER_POLL_NANOS = 1_000_000;

    private static final ProtocolInput TURN_WITH_TICK = new ProtocolInput.TurnStarted(true);
    private static final ProtocolInput TURN_WITHOUT_TICK = new ProtocolInput.TurnStarted(false);

    private final MemberContext<R> member;
    private final Protocol protocol;
    private final FlightRecorder recorder;
    private final BootGuardLink boots;
    private final CommittedLogGuard committedLog;
    private final StatusPublisher published;
    private final ProposalCoordinator<R> proposals;
    private final ReadDispatcher reads;
    private final CommitDispatcher<R> commits;
    private final ProgressMonitor monitor;
    private final LeadershipCoordinator leadership;
    private final VersionTracker versions;
    private final MembershipCoordinator membership;
    private final SnapshotCoordinator snapshots;
    private final RepairCoordinator repairs;
    private final TickPacer pacer;
    private final QuiescenceCoordinator quiescence;
    private final List<RequestQueue<?>> requestQueues;

    /** Read once in each turn, after the arrival of all its events. */
    private long turnNanos;

    private Admission admission;

    /** Those of the last step, which the further steps of a steady turn share. */
    private @Nullable Facts facts;

    /** Whether the last review has left nothing to do, and nothing has asked for another. */
    private boolean steady;

    // Published by each review.
    private volatile boolean behind;
    private volatile boolean sound;

    private long lastTickNanos;
    private volatile boolean stopped;

    /**
     * Starts the protocol on a WAL that has started.
     *
     * @param applyRequests the requests that wait for the apply thread, which the driver expires
     */
    public Driver(
            MemberContext<R> member,
            RecoveryResult.Recovered storage,
            CommitHint hintFile,
            RandomSource random,
            Instruments instruments,
            LatencyReporter latencies,
            List<RequestQueue<?>> applyRequests) {
        Config config = member.config();
        WriteAheadLog wal = member.wal();
        BootGuard guard = member.inbox().bootGuard();
        RecoveredState recovered = RecoveredStart.of(config, storage, random);
        DiskStage slowDisk = new DiskStage(random, member.electionTimeoutNanos());
        this.member = member;
        this.turnNanos = member.clock().now();
        this.lastTickNanos = turnNanos - config.tick();
        this.pacer = new TickPacer(config, turnNanos);
        this.recorder =
                new FlightRecorder(
                        wal.disk(), config.blackBoxBytes(), config.self(), config.core());
        this.protocol =
                Protocol.start(
                        recovered,
                        new ProtocolSettings(
                                config.core(),
                                recorder.recordDraws(slowDisk),
                                instruments.probes(),
                                recorder.recordSteps(instruments.observer()),
                                config.priority(),
                                wal.limits().payloadBytesMax(),
                                guard::hasHandshake,
                                QuiescenceCoordinator.isEnabled(member)));
        Raft raft = protocol.core();
        this.boots = new BootGuardLink(guard, raft, member.inbox()::wakeDriver);
        this.admission = boots.admission();
        this.published = new StatusPublisher(member, raft, latencies);
        LogPosition hint = Objects.requireNonNullElse(hintFile.read(), LogPosition.START);
        published.localState().setHint(hint);
        Divergence divergence = guard.divergence();
        if (divergence != null) {
            published.localState().setHint(divergence.committed());
        }
        this.versions = new VersionTracker(config, member.applier().state());
        this.proposals = new ProposalCoordinator<>(member, this, versions);
        this.reads = new ReadDispatcher(member, this, versions);
        this.commits =
                new CommitDispatcher<>(
                        wal,
                        member.applier(),
                        member.inbox(),
                        config,
                        member.budget().unapplied,
                        raft::term,
                        protocol.damaged(),
                        recovered.snapshot().lastIncludedIndex());
        this.monitor = new ProgressMonitor(member, this, slowDisk, lastTickNanos);
        this.leadership = new LeadershipCoordinator(this, monitor);
        this.membership = new MembershipCoordinator(member, this, versions);
        this.snapshots =
                new SnapshotCoordinator(
                        new SnapshotContext(
                                config,
                                protocol,
                                this::step,
                                wal,
                                member.snapshotWorker(),
                                member.applier(),
                                member.log()),
                        commits,
                        recovered.snapshot(),
                        member::requestTurn,
                        lastTickNanos);
        this.repairs =
                new RepairCoordinator(
                        member,
                        this,
                        versions,
                        snapshots,
                        commits,
                        proposals::proposeEmptyEntry,
                        membership::checkSnapshotReader);
        Position machine = member.applier().stored();
        this.committedLog =
                new CommittedLogGuard(
                        raft,
                        hint,
                        new LogPosition(machine.index(), machine.term()),
                        wal.suspects()::first,
                        repairs::askForTerm,
                        new OwnProposals(member, raft, repairs::isLoading),
                        this::onDiverged);
        this.requestQueues = new ArrayList<>(applyRequests);
        requestQueues.add(snapshots.saver().requests().queue());
        this.quiescence = new QuiescenceCoordinator(member, this, requestQueues, this::needsGroup);
        resume(recovered);
    }

    private void resume(RecoveredState recovered) {
        long commitIndex = published.status().commitIndex();
        step(new ProtocolInput.Started(member.wal().recoveredDamage()));
        repairs.publishCounts();
        snapshots.installer().start(recovered.snapshot(), commitIndex);
        snapshots.strategy().start();
        membership.tracker().update(protocol.core(), commitIndex, turnNanos);
    }

    @Override
    public boolean doWork() {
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

    @Override
    public long patience(long defaultNanos) {
        long now = member.clock().now();
        long next = steady && pacer.isActive(now) ? member.config().tick() : nanosUntilReview(now);
        next = Math.max(0, Math.min(next, proposals.nanosUntilDue(now)));
        monitor.raftThread().expectTurn(now, stopped ? Long.MAX_VALUE : next);
        return stopped ? defaultNanos : Math.min(next, defaultNanos);
    }

    /**
     * Wakes the driver exactly at its election deadline. Two members that only checked the time at
     * the same ticks would campaign together and split the vote.
     */
    private long nanosUntilReview(long now) {
        long next =
                protocol.isQuiet()
                        ? nanosUntilQuietTick(now)
                        : pacer.sleepNanosMax(protocol, now) * protocol.slowdown();
        next = Math.min(next, protocol.nanosUntilElection(admission, now));
        return protocol.awaitsApplier() ? Math.min(next, APPLIER_POLL_NANOS) : next;
    }

    /** A quiet member ticks only for its own deadlines. */
    private long nanosUntilQuietTick(long now) {
        long due = Math.min(proposals.nanosUntilSessionExpiry(now), snapshots.nanosUntilDue(now));
        due = quiescence.needsTick() ? 0 : Math.min(due, protocol.nanosUntilWake());
        return Math.max(due, member.config().tick() - (now - lastTickNanos));
    }

    private boolean needsGroup() {
        return member.proposals().pending() > 0
                || member.reads().pending() > 0
                || membership.isBusy()
                || isBehind()
                || repairs.awaitsSnapshot();
    }

    private boolean work() {
        if (steady && boots.hasChanged()) {
            requestReview();
        }
        if (!steady && !prepareReview()) {
            return false;
        }
        List<DriverInbox.Event> events = member.inbox().drain();
        boolean ticked = handleAll(events);
        if (stopped) {
            return false;
        }
        boolean dispatched = !steady && reviewRequests(ticked);
        dispatched |= proposals.dispatch(turnNanos, ticked);
        dispatched |= reads.dispatch(turnNanos);
        if (dispatched || (ticked && hasUnfinishedWork())) {
            pacer.onWork(turnNanos);
        }
        boolean worked = dispatched || !events.isEmpty();
        if (!steady && (worked || ticked)) {
            review(turnNanos, ticked);
        } else if (worked) {
            published.localState().update(protocol.core());
            published.publish(flush());
        }
        return worked;
    }

    private void requestReview() {
        steady = false;
    }

    /** Returns false if the member has stopped. */
    private boolean prepareReview() {
        UncheckedIOException unwritten = boots.diskFailure();
        if (unwritten != null) {
            failStop(String.valueOf(unwritten.getMessage()), unwritten.getCause());
            return false;
        }
        if (protocol.awaitsApplier()) {
            turnNanos = member.clock().now();
            step(new ProtocolInput.ApplierPolled());
        }
        return true;
    }

    /** Returns whether the turn is a tick. */
    private boolean handleAll(List<DriverInbox.Event> events) {
        int handled = 0;
        try {
            boolean ticked = startTurn(!events.isEmpty());
            while (!stopped && handled < events.size()) {
                handle(events.get(handled++));
            }
            return ticked;
        } finally {
            if (handled < events.size()) {
                DriverInbox.failRequests(events.subList(handled, events.size()));
            }
        }
    }

    private boolean hasUnfinishedWork() {
        Status status = published.status();
        return status.leader() == null
                || status.lastApplied() < status.lastLogIndex()
                || member.proposals().pending() > 0
                || member.reads().pending() > 0
                || protocol.isRepairing();
    }

    private boolean startTurn(boolean hasEvents) {
        // Read the clock after draining. Otherwise a message could be dated before it was sent, and
        // a member that paused in between could elect a new leader during the old leader's lease.
        turnNanos = member.clock().now();
        monitor.raftThread().expectTurn(turnNanos, 0);
        facts = null;
        if (!steady || boots.hasChanged() || turnNanos - lastTickNanos >= member.config().tick()) {
            return startReview(hasEvents);
        }
        if (hasEvents) {
            step(TURN_WITH_TICK);
        }
        return false;
    }

    private boolean startReview(boolean hasEvents) {
        requestReview();
        admission = boots.admission();
        quiescence.followHostLoad();
        boolean ticked =
                turnNanos - lastTickNanos >= pacer.tickNanos(protocol)
                        || protocol.nanosUntilElection(admission, turnNanos) <= 0;
        if (ticked) {
            proposals.forwarder().unblock();
        }
        step(ticked || hasEvents ? TURN_WITH_TICK : TURN_WITHOUT_TICK);
        return ticked;
    }

    /** Precedes the dispatch of proposals and reads. Returns whether it has sent anything. */
    private boolean reviewRequests(boolean ticked) {
        if (ticked) {
            step(new ProtocolInput.TimersPolled());
        }
        versions.update(turnNanos, protocol.core().members(), leader().id() != null);
        boolean proposed = proposals.review(turnNanos, ticked);
        return reads.review(turnNanos, ticked) || proposed;
    }

    private void tick(long now) {
        lastTickNanos = now;
        proposals.tick(now, commits.commitIndex());
        membership.changes().expire(now);
        for (RequestQueue<?> queue : requestQueues) {
            if (queue.size() > 0) {
                queue.expire(now);
            }
        }
        reads.expireUnapplied(now);
        monitor.update(now);
        leadership.review(snapshots.strategy().exportStatus(now), repairs.isWorthWaiting());
        step(new ProtocolInput.LearnersReviewed());
        proposals.expireSessions(now);
        snapshots.tick(now);
        commits.releaseCached(published.followers().view().matchIndexMin());
        if (monitor.updateLag(now) || monitor.isCutOff() || repairs.state().stage().isPaused()) {
            publishHealth(published.status()); // A caller may try again from its callback.
            reads.failAll(Reason.BEHIND);
        }
    }

    /** Sends the turn's messages, and passes its commits to the applier. */
    private Status flush() {
        member.sender().flush();
        Status status = protocol.core().status();
        commits.dispatch(status.durableIndex());
        member.inbox()
                .setAwaitsApplier(
                        commits.holdsEntriesBack()
                                || proposals.forwarder().isWindowFull()
                                || !versions.isSettled());
        return status;
    }

    private void review(long now, boolean ticked) {
        if (ticked) {
            tick(now);
        }
        Raft raft = protocol.core();
        if (membership.mayRaiseVersion()) {
            membership
                    .versionRaiser()
                    .raiseIfAllowed(now, raft.members(), proposals::proposeNodeCommand);
        }
        repairs.update(now);
        published.localState().update(raft);
        if (published.localState().isRequested()) {
            published
                    .localState()
                    .restoreCommit(raft, index -> step(new ProtocolInput.CommitRestored(index)));
        }
        quiescence.review(ticked);
        Status status = flush();
        publish(now, status, ticked);
        steady = isSteady(now, status);
    }

    private void publish(long now, Status status, boolean ticked) {
        membership.tracker().update(protocol.core(), status.commitIndex(), now);
        boots.update(status);
        published.followers().update(protocol, status, ticked);
        publishHealth(status);
        published.publish(status);
        snapshots.serveRequests(now, status);
        published.notifyListeners(membership.tracker());
        if (ticked && !sound) {
            published.listeners().announceNotReady();
        }
    }

    private void publishHealth(Status status) {
        behind =
                monitor.lag().isLagging()
                        || monitor.isCutOff()
                        || repairs.state().stage().isOutOfService();
        sound =
                status.leader() != null
                        && !isBehind()
                        && !repairs.state().isHalted()
                        && !repairs.awaitsSnapshot()
                        && !monitor.isStalled();
    }

    /** Whether every feature can wait for the next tick, or for an event of its own. */
    private boolean isSteady(long now, Status status) {
        return !quiescence.isEnabled()
                && sound
                && leader().isEstablished(status.lastApplied())
                && protocol.isSteady()
                && protocol.nanosUntilElection(admission, now) > pacer.intervalNanosMax()
                && !membership.isActive()
                && !repairs.isActive()
                && !proposals.needsReview()
                && snapshots.saver().requests().queue().size() == 0;
    }

    private void handle(DriverInbox.Event event) {
        if (event instanceof DriverInbox.FrameReceived received) {
            if (!proposals.tryHold(received)) {
                receive(received);
            }
            return;
        }
        pacer.onWork(turnNanos);
        if (event instanceof DriverInbox.EntriesPersisted(long write)) {
            proposals.phases().onPersisted(write);
            stepCore(new Input.LogPersisted(write));
        } else if (event instanceof DriverInbox.EntriesApplied(long index, long bytes)) {
            stepCore(new Input.Applied(index));
            commits.onApplied(bytes);
            snapshots.onApplied(index, bytes);
        } else {
            handleOccasional(event);
        }
    }

    private void handleOccasional(DriverInbox.Event event) {
        requestReview();
        switch (event) {
            case DriverInbox.FrameReceived _,
                    DriverInbox.EntriesPersisted _,
                    DriverInbox.EntriesApplied _ ->
                    throw notOccasional(event);
            case DriverInbox.ConnectionLost(var peer) -> onConnectionLost(peer);
            case DriverInbox.VersionsAdvertised(var peer, var support) ->
                    onConnected(peer, support);
            case DriverInbox.RemovalReported(var by) -> membership.tracker().onRemovalReported(by);
            case DriverInbox.IncarnationRefused(var by) ->
                    failStop(boots.advice().incarnationRefused(member.config().self(), by), null);

            case DriverInbox.HardStateSaved(var hard) -> {
                stepCore(new Input.HardStatePersisted(hard));
                snapshots.saver().writeIfDurable();
            }

            case DriverInbox.SnapshotCaptured taken ->
                    snapshots.saver().onCaptured(taken, member.clock().now());
            case DriverInbox.SnapshotFailed failed -> {
                snapshots.onFailed(failed, turnNanos);
                member.stop().snapshotFailed(failed.index(), failed.cause());
            }
            case DriverInbox.DurableEvent durable ->
                    snapshots.strategy().onDurableEvent(durable, member.clock().now());
            case DriverInbox.RepairEvent repair -> repairs.onEvent(repair);
            case DriverInbox.SnapshotWritten(var index) -> snapshots.onWritten(index);
            case DriverInbox.SnapshotCorrupt(var where) -> snapshots.saver().onCorrupt(where);
            case DriverInbox.SnapshotImported(var one) -> snapshots.installer().onImported(one);
            case DriverInbox.SnapshotDownloaded(var one) -> repairs.onDownloaded(one, turnNanos);
            case DriverInbox.SendRequested(var to, var message, var payloads) ->
                    member.sender().send(to, message, payloads);
            case DriverInbox.FetchedToSend fetched -> {
                if (!member.sender().onFetched(fetched)) {
                    member.sender().discardQueued(fetched.to());
                    stepCore(new Input.Lost(fetched.to()));
                }
            }
            case DriverInbox.FetchedToApply fetched -> commits.onFetched(fetched);
            case DriverInbox.ChangeRequested change -> membership.onRequested(change);
            case DriverInbox.TransferRequested transfer -> leadership.request(transfer);
            case DriverInbox.TestEntryRequested() -> proposals.proposeTestEntry();
            case DriverInbox.MarkerRequested(var marker) -> proposals.proposeDuplicate(marker);
            case DriverInbox.TurnRequested() -> {}
            case DriverInbox.FatalError(var what, var cause) -> failStop(what, cause);
        }
    }

    private static IllegalStateException notOccasional(Object routine) {
        return new IllegalStateException(routine + " has left the steady path");
    }

    private void onConnectionLost(ServerId peer) {
        if (peer.equals(leader().id())) {
            proposals.forwarder().resendAll();
        }
        membership.versionRaiser().onConnectionChanged(peer);
        member.sender().discardQueued(peer);
        step(new ProtocolInput.ConnectionClosed(peer));
    }

    private void onConnected(ServerId peer, VersionSupport support) {
        versions.onAdvertised(peer, support, published.members());
        step(new ProtocolInput.ConnectionAccepted(peer));
        repairs.update(turnNanos); // The peer's first frame may follow in this turn.
        membership.versionRaiser().onConnectionChanged(peer);
    }

    @Override
    public void receive(DriverInbox.FrameReceived received) {
        PeerMessage message = PeerCodec.decode(received.frame());
        pacer.onHeard(turnNanos);
        if (!protocol.accepts(admission, message)) {
            return;
        }
        if (message instanceof PeerMessage.Core core) {
            receiveCore(received, core);
        } else {
            receiveControl(received.from(), message);
        }
    }

    /** Heartbeats and progress reports concern only the protocol and the monitor. */
    private void receiveControl(ServerId from, PeerMessage message) {
        if (message instanceof PeerMessage.Heartbeat) {
            monitor.onControlMessage(from);
            step(new ProtocolInput.Received(from, message));
        } else if (message instanceof PeerMessage.Progress(var progress)) {
            if (!monitor.tryReceive(from, progress)) {
                step(new ProtocolInput.Received(from, message));
            }
        } else if (message instanceof PeerMessage.Quiesce || message instanceof PeerMessage.Wake) {
            step(new ProtocolInput.Received(from, message));
        } else {
            pacer.onWork(turnNanos);
            requestReview();
            receiveOccasional(from, message);
        }
    }

    private void receiveOccasional(ServerId from, PeerMessage message) {
        switch (message) {
            case PeerMessage.Core _,
                    PeerMessage.Heartbeat _,
                    PeerMessage.Progress _,
                    PeerMessage.Quiesce _,
                    PeerMessage.Wake _ ->
                    throw notOccasional(message);
            case PeerMessage.Repair repair -> {
                if (committedLog.admit(from, repair.message())) {
                    repairs.onMessage(from, repair, turnNanos);
                }
            }

            case PeerMessage.ChunkRequest(var request) ->
                    snapshots.onChunkRequest(from, request, lastTickNanos);
            case PeerMessage.ChunkResponse(var chunk, var payloads) ->
                    member.snapshotWorker().onChunkResponse(from, chunk, payloads);
            case PeerMessage.ChangeRequest(var request) -> membership.onForwarded(from, request);
            case PeerMessage.ChangeResponse(var reply) -> membership.changes().onResponse(reply);
            case PeerMessage.ClockRequest request -> proposals.time().onClockRequest(from, request);
            case PeerMessage.ClockResponse response ->
                    proposals.time().onClockResponse(from, response);
            case PeerMessage.Unknown ignored -> {}
        }
    }

    private void receiveCore(DriverInbox.FrameReceived received, PeerMessage.Core core) {
        ServerId from = received.from();
        Message message = core.message();
        if (message instanceof Message.HeartbeatReply reply) {
            monitor.onHeartbeatAnswered(from);
            membership.versionRaiser().onReceived(from, reply);
        } else {
            pacer.onWork(turnNanos);
        }
        if (!Protocol.isRoutine(message)) {
            requestReview();
        }
        if (admitPayloads(core)
                && (!committedLog.mayConflict(message) || admitConflicting(received, core))) {
            step(
                    new ProtocolInput.Received(
                            from,
                            message instanceof Message.Forward ? proposals.stamp(core) : core));
        }
    }

    /** The core never sees payloads, so they are checked before it takes their message. */
    private boolean admitPayloads(PeerMessage.Core core) {
        if (core.message() instanceof Message.AppendEntries append) {
            monitor.lag().observeLeaderCommit(append.leaderCommit());
            monitor.lag().observeTraffic(protocol.coreTime(turnNanos), core.payloads());
            return MembershipChanges.configurationsMatch(append, core.payloads());
        }
        return !(core.message() instanceof Message.Forward)
                || proposals.admitsForward(core.payloads());
    }

    private boolean admitConflicting(DriverInbox.FrameReceived received, PeerMessage.Core core) {
        Runnable retry = () -> member.inbox().receive(received.from(), List.of(received.frame()));
        return committedLog.admit(received.from(), core.message(), core.payloads(), retry);
    }

    private void onDiverged(Divergence divergence) {
        if (boots.isRefused()) {
            return; // One step may confirm many reads.
        }
        requestReview();
        boots.onDiverged(divergence);
        admission = boots.admission(); // For the other messages of this turn.
        published.localState().setHint(divergence.committed());
        member.log().log(
                LOG,
                Level.ERROR,
                boots.advice()
                        .keepsLostEntries(
                                member.config().self(),
                                divergence.firstIndex(),
                                divergence.committed().index()));
    }

    @Override
    public Facts facts() {
        if (facts == null || !steady) {
            facts =
                    new Facts(
                            turnNanos,
                            admission,
                            member.isDiskFull(),
                            monitor.disk().isSlow(),
                            member.wal().suspects().first(),
                            snapshots.installer().isStateLost(),
                            monitor.apply().isBehind(),
                            member.applier().lastApplied(),
                            commits.dispatchedIndex(),
                            monitor.activity(),
                            monitor.isStalled());
        }
        return facts;
    }

    @Override
    public void step(ProtocolInput input) {
        List<ProtocolOutput> outputs;
        try {
            outputs = protocol.step(facts(), input);
        } catch (RuntimeException broken) {
            recorder.onStepFailed();
            throw broken;
        }
        for (int i = 0; i < outputs.size(); i++) {
            ProtocolOutput output = outputs.get(i);
            if (output instanceof ProtocolOutput.Send(var to, var message)) {
                send(to, message);
            } else if (output instanceof ProtocolOutput.Core(var core)) {
                execute(core, input);
            } else {
                executeRule(output);
            }
        }
    }

    private void executeRule(ProtocolOutput output) {
        requestReview();
        switch (output) {
            case ProtocolOutput.Send _, ProtocolOutput.Core _ -> throw notOccasional(output);
            case ProtocolOutput.Repair repair -> repairs.execute(repair, turnNanos);
            case ProtocolOutput.TransferAnswered(long id, var outcome) ->
                    leadership.complete(id, outcome);
            case ProtocolOutput.ChangeReviewed(var change, boolean admitted) ->
                    membership.onReviewed(change, admitted);
            case ProtocolOutput.GaveWay() -> monitor.onGaveWay();
            case ProtocolOutput.Promote(var next) -> membership.promote(next);
            case ProtocolOutput.MachineMismatched(long index, long term, String evidence) -> {
                var cause = new MachineMismatchException(new Position(index, term), evidence);
                String what = String.valueOf(cause.getMessage());
                member.inbox().report(new DriverInbox.FatalError(what, cause));
            }
            case ProtocolOutput.Redeliver(var from, var message) -> {
                Frame frame = new Frame(member.config().group(), message, List.of());
                member.inbox().receive(from, List.of(frame));
            }
            case ProtocolOutput.Notice(boolean warning, String text) ->
                    member.log().log(LOG, warning ? Level.WARNING : Level.INFO, text);
        }
    }

    private void execute(Output output, ProtocolInput input) {
        if (output instanceof Output.Append append) {
            List<Payload> payloads = input.payloadsFor(append);
            member.wal().append(append.write(), append.entries(), payloads, append.truncates());
            proposals.onAppended(append, payloads);
            published.latencies().onAppended(append.entries().last(), protocol.core());
        } else if (output instanceof Output.Commit(long index)) {
            commits.commit(index);
            published.latencies().onCommitted(index, protocol.core());
            proposals.phases().onCommitted(index);
        } else if (output instanceof Output.ReadReady(long ticket, long index)) {
            if (committedLog.admitReadIndex(index)) {
                reads.onReadReady(ticket, index);
            }
        } else {
            executeOccasional(output);
        }
    }

    private void executeOccasional(Output output) {
        requestReview();
        Raft raft = protocol.core();
        switch (output) {
            case Output.Append _, Output.Commit _, Output.ReadReady _, Output.Send _ ->
                    throw notOccasional(output);
            case Output.SaveHardState(var hardState) -> member.wal().save(hardState);
            case Output.Refuse(var ticket, var why) -> {
                proposals.forwarder().onRejected(why);
                reads.onRejected(ticket);
                membership.changes().onRejected(ticket, why, raft.durableTerm());
            }
            case Output.Reconfigured(var next) -> {
                recorder.recordHeldSteps();
                published.publish(next);
                membership.tracker().onReconfigured();
                boots.onReconfigured(next);
            }
            case Output.ChangeEnded(var ticket, var done) ->
                    membership.changes().onEnded(ticket, done, raft.durableTerm());
            case Output.Changed changed -> {
                recorder.recordHeldSteps();
                published.onLeaderChanged(changed.leader());
                monitor.onLeaderChanged();
                membership.onLeaderChanged();
                proposals.onLeaderChanged();
                reads.retryRejected();
            }
            // The caller may ask for the leader as soon as its future completes.
            case Output.TransferEnded ignored -> {
                publishHealth(raft.status());
                published.publish(raft.status());
            }
            case Output.FetchSnapshot fetch -> snapshots.installer().fetch(fetch);
            case Output.Restore restore -> snapshots.installer().restore(restore);
        }
    }

    private void send(ServerId to, PeerMessage message) {
        MessageSender sender = member.sender();
        Message core = message instanceof PeerMessage.Plain plain ? plain.message() : null;
        if (core instanceof Message.AppendEntries append) {
            if (!sender.send(to, append)) {
                member.inbox().lost(to);
            }
        } else if (core instanceof Message.InstallSnapshot offer) {
            offerSnapshot(to, offer);
        } else if (message instanceof PeerMessage.Core(Message.Forward _, var payloads)) {
            monitor.lag().observeTraffic(protocol.coreTime(turnNanos), payloads);
            proposals.forwarder().onForwarded(sender.send(to, message));
        } else {
            membership.versionRaiser().onSent(core);
            sender.send(to, message);
        }
    }

    private void offerSnapshot(ServerId to, Message.InstallSnapshot offer) {
        Message full =
                membership.checkSnapshotReader(to)
                        ? snapshots.toOffer(to, offer, lastTickNanos)
                        : null;
        if (full != null) {
            member.sender().send(to, full, List.of());
        }
    }

    private void stopOnLostEntries(LostEntriesException lost) {
        UncheckedIOException unrecorded = null;
        try {
            boots.onEntriesLost();
        } catch (UncheckedIOException failure) {
            unrecorded = failure;
        }
        failStop(
                boots.advice()
                        .entriesMissing(
                                member.config().self(),
                                lost.acknowledgedIndex(),
                                lost.durableIndex()),
                unrecorded);
    }

    /**
     * Stops the member permanently and calls the fatal error handler. No output is executed after
     * this.
     */
    private void failStop(String what, @Nullable Throwable cause) {
        if (!stopped) {
            try {
                stopAndFailRequests();
                if (cause != null && member.applier().failedIndex(cause) > 0) {
                    member.stop().applyFailed(member.applier().failedIndex(cause), cause);
                }
            } finally { // Even if failing the requests ran out of memory.
                member.stop().fatal(what, cause);
            }
        }
    }

    /**
     * Fails all pending and future requests with {@link Reason#STOPPED}. Later turns do nothing.
     */
    public void stopAndFailRequests() {
        stopped = true;
        monitor.raftThread().expectTurn(0, Long.MAX_VALUE);
        proposals.stop();
        member.reads().stop();
        reads.failAll(Reason.STOPPED);
        member.applier().stop();
        leadership.stop();
        membership.changes().failAll();
        snapshots.saver().discardDeferred();
        DriverInbox.failRequests(member.inbox().drain());
        requestQueues.forEach(RequestQueue::stop);
        member.budget().close();
        published.listeners().stop();
        recorder.recordHeldSteps();
    }

    @Override
    public Protocol protocol() {
        return protocol;
    }

    @Override
    public KnownLeader leader() {
        return published.leader();
    }

    public StatusPublisher published() {
        return published;
    }

    public FlightRecorder recorder() {
        return recorder;
    }

    public CommitDispatcher<R> commits() {
        return commits;
    }

    public SnapshotSaver snapshotSaver() {
        return snapshots.saver();
    }

    public RepairCoordinator repairs() {
        return repairs;
    }

    public VersionTracker versions() {
        return versions;
    }

    public ProgressMonitor monitor() {
        return monitor;
    }

    /** Apply thread. */
    public void onApplierTurnEnded() {
        monitor.apply().onTurnEnded();
        quiescence.onApplierTurnEnded();
    }

    public List<RequestQueue<?>> requestQueues() {
        return requestQueues;
    }

    /** The number of proposals that have not been passed to a leader yet. Raft thread only. */
    public int unsentProposals() {
        return proposals.forwarder().unsentCount();
    }

    /** Whether this member lags so far that clients should use another one. Any thread. */
    public boolean isBehind() {
        return behind || isRefused();
    }

    /** Whether this member runs, has a leader, and neither lags, stalls nor repairs. Any thread. */
    boolean isSound() {
        return sound && !stopped && !isRefused() && !repairs.state().isHalted();
    }

    /** Whether this member's data directory is refused, or has diverged. Any thread. */
    public boolean isRefused() {
        return boots.isRefused();
    }

    public boolean isStopped() {
        return stopped;
    }
}
