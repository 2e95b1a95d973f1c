package io.jangada.node.internal.driver;

import io.jangada.node.Config;
import io.jangada.node.Reason;
import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.advice.Advice;
import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.internal.context.KnownLeader;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.membership.MembershipChanges;
import io.jangada.node.internal.observe.Instruments;
import io.jangada.node.internal.progress.DiskStage;
import io.jangada.node.internal.protocol.Facts;
import io.jangada.node.internal.protocol.Protocol;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.protocol.ProtocolOutput;
import io.jangada.node.internal.protocol.ProtocolSettings;
import io.jangada.node.internal.protocol.admission.Admission;
import io.jangada.node.internal.protocol.admission.BootState;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.MessageSender;
import io.jangada.node.internal.queue.RequestQueue;
import io.jangada.node.internal.recorder.FlightRecorder;
import io.jangada.node.internal.snapshot.SnapshotWorker;
import io.jangada.node.internal.snapshotfile.Manifest;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.node.internal.wire.PeerCodec;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.recovery.Divergence;
import io.jangada.node.runtime.Agent;
import io.jangada.node.runtime.RandomSource;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.LostEntriesException;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.RecoveredState;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The event loop around the {@link Protocol}: drains the inbox, steps the protocol, and executes
 * its outputs in order. It runs on the Raft thread; all other threads reach the protocol through
 * the inbox.
 *
 * <p>This class is the <em>steady</em> turn, which only replicates: inbox, batch, step, outputs. It
 * leaves whatever is occasional to the {@link EventRouter}. That, a tick, and a feature with work
 * in progress each ask for a review, in which the {@link Reviewer} runs all other features.
 */
public final class Driver<R> implements Agent, ProtocolRunner {
    /** A constant is interned with its class; the first use of a bare literal would allocate. */
    private static final String OUT_OF_MEMORY = "out of memory";

    private static final ProtocolInput TURN_WITH_TICK = new ProtocolInput.TurnStarted(true);

    public final DriverParts<R> parts;

    private final MemberContext<R> member;
    private final BootGuard guard;
    private final Protocol protocol;
    private final FlightRecorder recorder;
    private final KnownLeader leader;
    private final EventRouter router;
    final Reviewer reviewer;

    /** Read once in each turn, after the arrival of all its events. */
    private volatile long turnNanos;

    /** The boot guard's verdict, and the state that it was derived from. */
    Admission admission = Admission.ACCEPTED;

    private @Nullable BootState admittedState;

    /** Those of the last step, which the further steps of a steady turn share. */
    private @Nullable Facts facts;

    /** Whether the last review has left nothing to do, and nothing has asked for another. */
    private boolean steady;

    // What other threads see of the core.
    volatile Status status;

    /** Published before a step's messages leave, one of which may hand the leadership over. */
    private volatile long leaseStartNanos = Raft.NO_LEASE;

    volatile Members members;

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
        RecoveredState recovered = recover(config, storage, random);
        DiskStage slowDisk = new DiskStage(random, member.electionTimeoutNanos());
        this.member = member;
        this.guard = member.inbox().bootGuard();
        this.leader = new KnownLeader(config.self());
        this.turnNanos = member.clock().now();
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
        this.status = protocol.core().status();
        this.members = protocol.core().members();
        LogPosition hint = Objects.requireNonNullElse(hintFile.read(), LogPosition.START);
        this.parts =
                new DriverParts<>(
                        member,
                        this,
                        recovered,
                        hint,
                        slowDisk,
                        latencies,
                        applyRequests,
                        this::onDiverged);
        this.router = new EventRouter(this, member, parts, guard, new TreeMap<>());
        this.reviewer = new Reviewer(this, member);
        readAdmission();
        parts.localState.setHint(hint);
        Divergence divergence = guard.divergence();
        if (divergence != null) {
            parts.localState.setHint(divergence.committed());
        }
        resume(recovered.snapshot());
    }

    private void resume(Snapshot snapshot) {
        long commitIndex = status.commitIndex();
        step(new ProtocolInput.Started(member.wal().recoveredDamage()));
        parts.repairs.publishCounts();
        parts.snapshots.installer().start(snapshot, commitIndex);
        parts.snapshots.strategy().start();
        parts.membership.tracker.start(
                protocol.core(), parts.committedLog.committedAtStart.index());
        parts.membership.tracker.update(protocol.core(), commitIndex, turnNanos);
    }

    /** Request tokens count up from a random start, so that two boots never share one. */
    private static RecoveredState recover(
            Config config, RecoveryResult.Recovered storage, RandomSource random) {
        Manifest newest = storage.snapshot();
        Snapshot snapshot =
                newest == null
                        ? Snapshot.none(config.members())
                        : SnapshotWorker.toSnapshot(newest);
        if (storage.isLost()) { // The start of the log still gives its index and term.
            snapshot =
                    new Snapshot(storage.log().first() - 1, storage.prevTerm(), config.members());
        }
        return new RecoveredState(
                config.self(),
                snapshot,
                storage.hardState(),
                storage.prevTerm(),
                storage.log(),
                storage.suspectFrom(),
                random.bits() & 0x7fff_ffff_0000_0000L);
    }

    private void onDiverged(Divergence divergence) {
        router.onDiverged(divergence);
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
        long next =
                steady && parts.pacer.isActive(now)
                        ? parts.pacer.tickNanos
                        : reviewer.nanosUntilDue(now);
        next = Math.max(0, Math.min(next, parts.proposals.nanosUntilDue(now)));
        parts.monitor.raftThread.expectTurn(now, stopped ? Long.MAX_VALUE : next);
        return stopped ? defaultNanos : Math.min(next, defaultNanos);
    }

    private boolean work() {
        watchGuard();
        if (!steady && !prepareReview()) {
            return false;
        }
        List<DriverInbox.Event> events = member.inbox().drain();
        boolean ticked = handleAll(events);
        if (stopped) {
            return false;
        }
        long now = turnNanos;
        boolean dispatched = !steady && reviewer.reviewRequests(now, ticked);
        dispatched |= parts.proposals.dispatch(now, ticked);
        if (member.reads().hasNew()) {
            parts.reads.dispatch(now);
            dispatched = true;
        }
        if (dispatched) {
            parts.pacer.onWork(now);
        }
        boolean worked = dispatched || !events.isEmpty();
        if (!steady && (worked || ticked)) {
            steady = reviewer.finish(now, ticked);
        } else if (worked) {
            parts.localState.update(protocol.core());
            status = flush();
        }
        return worked;
    }

    /** Other threads change the admission, or fail to write it, without an event. */
    @SuppressWarnings("ReferenceEquality") // Each change replaces the object.
    private void watchGuard() {
        steady &= guard.state() == admittedState && guard.diskFailure() == null;
    }

    /** Returns false if the member has stopped. */
    private boolean prepareReview() {
        UncheckedIOException unwritten = guard.diskFailure();
        if (unwritten != null) {
            failStop(String.valueOf(unwritten.getMessage()), unwritten.getCause());
        } else if (protocol.awaitsApplier()) {
            turnNanos = member.clock().now();
            step(new ProtocolInput.ApplierPolled());
        }
        return !stopped;
    }

    void requestReview() {
        steady = false;
    }

    void readAdmission() {
        requestReview();
        admittedState = guard.state();
        admission = guard.admission();
    }

    /** Returns whether the turn is a tick. */
    private boolean startTurn(boolean hasEvents) {
        // Read the clock after draining. Otherwise a message could be dated before it was sent, and
        // a member that paused in between could elect a new leader during the old leader's lease.
        long now = member.clock().now();
        turnNanos = now;
        parts.monitor.raftThread.expectTurn(now, 0);
        facts = null;
        watchGuard();
        if (!steady || now - parts.pacer.lastTickNanos() >= parts.pacer.tickNanos) {
            return reviewer.begin(now, hasEvents);
        }
        if (hasEvents) {
            step(TURN_WITH_TICK);
        }
        return false;
    }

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
                DriverInbox.discard(events.subList(handled, events.size()));
            }
        }
    }

    /** Sends the turn's messages, and passes its commits to the applier. */
    Status flush() {
        member.sender().flush();
        Status status = protocol.core().status();
        parts.commits.dispatch(status.durableIndex());
        member.inbox()
                .setAwaitsApplier(
                        parts.commits.holdsEntriesBack()
                                || parts.proposals.forwarder.isWindowFull()
                                || !parts.versions.isSettled());
        return status;
    }

    private void handle(DriverInbox.Event event) {
        if (event instanceof DriverInbox.FrameReceived received) {
            if (!parts.proposals.tryHold(received)) {
                receive(received);
            }
            return;
        }
        parts.pacer.onWork(turnNanos);
        if (event instanceof DriverInbox.EntriesPersisted(long write)) {
            parts.proposals.phases.onPersisted(write);
            stepCore(new Input.LogPersisted(write));
        } else if (event instanceof DriverInbox.EntriesApplied(long index, long bytes)) {
            stepCore(new Input.Applied(index));
            parts.commits.onApplied(bytes);
            parts.snapshots.onApplied(index, bytes);
        } else {
            router.handle(event);
        }
    }

    @Override
    public void receive(DriverInbox.FrameReceived received) {
        PeerMessage message = PeerCodec.decode(received.frame());
        parts.pacer.onHeard(turnNanos);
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
            parts.monitor.onControlMessage(from);
            step(new ProtocolInput.Received(from, message));
        } else if (message instanceof PeerMessage.Progress(var progress)) {
            if (!parts.monitor.tryReceive(from, progress)) {
                step(new ProtocolInput.Received(from, message));
            }
        } else if (message instanceof PeerMessage.Quiesce || message instanceof PeerMessage.Wake) {
            step(new ProtocolInput.Received(from, message));
        } else {
            parts.pacer.onWork(turnNanos);
            router.receive(from, message);
        }
    }

    private void receiveCore(DriverInbox.FrameReceived received, PeerMessage.Core core) {
        ServerId from = received.from();
        Message message = core.message();
        if (message instanceof Message.HeartbeatReply reply) {
            parts.monitor.onHeartbeatAnswered(from);
            parts.membership.versionRaiser.onReceived(from, reply);
        } else {
            parts.pacer.onWork(turnNanos);
        }
        if (!Protocol.isRoutine(message)) {
            requestReview();
        }
        if (admitPayloads(core)
                && (!parts.committedLog.mayConflict(message) || admitConflicting(received, core))) {
            step(
                    new ProtocolInput.Received(
                            from,
                            message instanceof Message.Forward
                                    ? parts.proposals.stamp(core)
                                    : core));
        }
    }

    /** The core never sees payloads, so they are checked before it takes their message. */
    private boolean admitPayloads(PeerMessage.Core core) {
        if (core.message() instanceof Message.AppendEntries append) {
            parts.monitor.lag.observeLeaderCommit(append.leaderCommit());
            parts.monitor.lag.observeTraffic(protocol.coreTime(turnNanos), append.sizes().total());
            return MembershipChanges.configurationsMatch(append, core.payloads());
        }
        return !(core.message() instanceof Message.Forward)
                || parts.proposals.admitsForward(core.payloads());
    }

    private boolean admitConflicting(DriverInbox.FrameReceived received, PeerMessage.Core core) {
        Runnable retry = () -> member.inbox().receive(received.from(), List.of(received.frame()));
        return parts.committedLog.admit(received.from(), core.message(), core.payloads(), retry);
    }

    @Override
    public Facts facts() {
        if (facts == null || !steady) {
            facts =
                    new Facts(
                            turnNanos,
                            admission,
                            member.isDiskFull(),
                            parts.monitor.disk.isSlow(),
                            member.wal().suspects().first(),
                            parts.snapshots.installer().isStateLost(),
                            parts.monitor.apply.isBehind(),
                            member.applier().lastApplied(),
                            parts.commits.dispatchedIndex(),
                            parts.monitor.activity(),
                            parts.monitor.isStalled());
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
        if (leaseStartNanos != protocol.core().leaseStartNanos()) {
            leaseStartNanos = protocol.core().leaseStartNanos();
        }
        for (int i = 0; i < outputs.size(); i++) {
            ProtocolOutput output = outputs.get(i);
            if (output instanceof ProtocolOutput.Send(var to, var message)) {
                send(to, message);
            } else if (output instanceof ProtocolOutput.Core(var core)) {
                execute(core, input);
            } else {
                router.execute(output);
            }
        }
    }

    private void execute(Output output, ProtocolInput input) {
        if (output instanceof Output.Append append) {
            List<Payload> payloads = input.payloadsFor(append);
            member.wal().append(append.write(), append.entries(), payloads, append.truncates());
            parts.proposals.onAppended(append, payloads);
            parts.latencies.onAppended(append.entries().last(), protocol.core());
        } else if (output instanceof Output.Commit(long index)) {
            parts.commits.commit(index);
            parts.latencies.onCommitted(index, protocol.core());
            parts.proposals.phases.onCommitted(index);
        } else if (output instanceof Output.ReadReady(long ticket, long index)) {
            if (parts.committedLog.admitReadIndex(index)) {
                parts.reads.onReadReady(ticket, index);
            }
        } else {
            router.execute(output);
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
            router.offerSnapshot(to, offer);
        } else if (message instanceof PeerMessage.Core(Message.Forward forward, _)) {
            parts.monitor.lag.observeTraffic(protocol.coreTime(turnNanos), forward.sizes().total());
            parts.proposals.forwarder.onSent(sender.send(to, message));
        } else {
            parts.membership.versionRaiser.onSent(core);
            sender.send(to, message);
        }
    }

    private void stopOnLostEntries(LostEntriesException lost) {
        UncheckedIOException unrecorded = null;
        try {
            guard.onEntriesLost();
        } catch (UncheckedIOException failure) {
            unrecorded = failure;
        }
        failStop(
                new Advice(guard.wording())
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
    void failStop(String what, @Nullable Throwable cause) {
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
        parts.stop();
        recorder.recordHeldSteps();
    }

    @Override
    public Protocol protocol() {
        return protocol;
    }

    @Override
    public KnownLeader leader() {
        return leader;
    }

    /** The time of the latest turn. Any thread. */
    public long turnNanos() {
        return turnNanos;
    }

    /** Any thread. */
    public Status status() {
        return status;
    }

    /** See {@link Raft#leaseStartNanos}. The core's clock is never ahead. Any thread. */
    public long leaseStartNanos() {
        return leaseStartNanos;
    }

    /** The latest configuration in this member's log, committed or not. Any thread. */
    public Members members() {
        return members;
    }

    public FlightRecorder recorder() {
        return recorder;
    }

    /** Apply thread. */
    public void onApplierTurnEnded() {
        parts.monitor.apply.onTurnEnded();
        parts.quiescence.onApplierTurnEnded();
    }

    /** Whether this member lags so far that clients should use another one. Any thread. */
    public boolean isBehind() {
        return reviewer.behind || guard.isExcluded();
    }

    /** Whether this member runs, has a leader, and neither lags, stalls nor repairs. Any thread. */
    boolean isSound() {
        return reviewer.sound
                && !stopped
                && !guard.isExcluded()
                && !parts.repairs.state().isHalted();
    }

    public boolean isStopped() {
        return stopped;
    }
}
