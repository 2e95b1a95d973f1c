package io.jangada.node.internal.member;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.CloseSessionOutcome;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Config;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.FollowerStatus;
import io.jangada.node.ImageOutcome;
import io.jangada.node.Node;
import io.jangada.node.NodeListener;
import io.jangada.node.NodeMetrics;
import io.jangada.node.OpenSessionOutcome;
import io.jangada.node.Outcome;
import io.jangada.node.QueryOutcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Readiness;
import io.jangada.node.Reason;
import io.jangada.node.SaveSnapshotOutcome;
import io.jangada.node.SessionOutcome;
import io.jangada.node.StateMachine;
import io.jangada.node.Stats;
import io.jangada.node.Stop;
import io.jangada.node.TransferOutcome;
import io.jangada.node.Transport;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.advice.NodeWording;
import io.jangada.node.internal.apply.StateDigests;
import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.internal.boot.Readmissions;
import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.node.internal.lineage.ReadmissionPlan;
import io.jangada.node.internal.log.AsyncLogger;
import io.jangada.node.internal.log.MemberNames;
import io.jangada.node.internal.log.RaftEventLogger;
import io.jangada.node.internal.log.StallLogger;
import io.jangada.node.internal.observe.Instruments;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.DriverInbox.SnapshotFailed.Step;
import io.jangada.node.internal.queue.PendingProposal;
import io.jangada.node.internal.queue.RequestWatchdog;
import io.jangada.node.internal.runtime.Agent;
import io.jangada.node.internal.runtime.DigestProgress;
import io.jangada.node.internal.runtime.RandomSource;
import io.jangada.node.internal.storage.Recovery;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.internal.thread.AgentRunner;
import io.jangada.node.internal.thread.AgentScheduler;
import io.jangada.node.internal.thread.HandOver;
import io.jangada.node.internal.thread.WakeSignal;
import io.jangada.node.internal.timer.TimerApplier;
import io.jangada.node.internal.wal.Lane;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.SessionId;
import io.jangada.node.session.SessionStats;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.ScrubPolicy;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Probes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs the parts of a {@link Member} on threads. Thread-safe. */
public final class NodeRuntime<R> extends Node<R> {
    private static final System.Logger LOG = System.getLogger(Node.class.getName());

    /** Agents are woken for their work, or state their own deadlines. */
    private static final long UNTIMED_IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long {@link #close} waits for a durable state machine's flush, and how often it asks. */
    private static final long CLOSE_FLUSH_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(20);
    private static final long FLUSH_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final String HAND_OVER_FAILURE =
            "leadership transfer before shutdown %s; the remaining members will elect a leader";

    private final Config config;
    private final Member<R> member;
    private final Transport transport;
    private final AgentRunner threads;
    private final System.Logger logger;
    private final AsyncLogger log;
    private final RequestWatchdog watchdog;

    /** Apart from the other threads, because it runs until they have ended. */
    private final AgentRunner watchdogThread;

    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile boolean closeTimedOut;

    /** Starts the threads, but not the transport. */
    private NodeRuntime(
            Config config,
            RecoveryResult.Recovered storage,
            BootGuard guard,
            StateMachine<R> machine,
            Transport transport,
            AgentScheduler scheduler,
            Stop stop,
            Function<ServerId, String> names,
            VersionSupport versions) {
        this.config = config;
        this.transport = transport;
        WakeSignal logSignal = new WakeSignal();
        this.logger = scheduler.logger(LOG);
        this.log = new AsyncLogger(logger::log, logSignal);
        RaftEventLogger events = new RaftEventLogger(config.self(), new MemberNames(names), log);
        WakeSignal driver = new WakeSignal();
        WakeSignal apply = new WakeSignal();
        WakeSignal snapshot = new WakeSignal();
        EnumMap<Lane, WakeSignal> disk = new EnumMap<>(Lane.class);
        for (Lane lane : Lane.values()) {
            disk.put(lane, new WakeSignal());
        }
        Consumer<Lane> wakeDisk = lane -> Objects.requireNonNull(disk.get(lane)).run();
        this.member =
                new Member<>(
                        config,
                        storage,
                        guard,
                        machine,
                        transport,
                        scheduler,
                        scheduler.newRandomSource(),
                        stop,
                        new Member.Wakes(driver, apply, snapshot, wakeDisk),
                        new Instruments(Probes.NONE, events),
                        versions,
                        scheduler.budget());
        member.context.log().setWriter(log);
        member.context.log().setNaming(scheduler::logger);
        long idleNanos = member.context.budget().isShared() ? Long.MAX_VALUE : UNTIMED_IDLE_NANOS;

        this.threads =
                scheduler.newRunner(config.self().toString(), member::fail, transport.eventLoop());
        disk.forEach((lane, signal) ->
                threads.start(
                        lane.name().toLowerCase(Locale.ROOT),
                        member.disk(lane),
                        signal,
                        idleNanos));
        if (config.blackBoxBytes() > 0) {
            WakeSignal box = new WakeSignal();
            threads.start("box", member.driver.recorder().paced(box), box, idleNanos);
        }
        WakeSignal catchUp = new WakeSignal();
        threads.start("catchup", member.catchUpWorker(catchUp), catchUp, idleNanos);
        threads.start("log", log, logSignal, idleNanos);
        threads.start("apply", member.applier(), apply, idleNanos);

        threads.start("snapshot", member.snapshotWorker(), snapshot, idleNanos);

        WakeSignal append = Objects.requireNonNull(disk.get(Lane.APPEND));
        WakeSignal watchdogSignal = new WakeSignal();
        this.watchdog =
                new RequestWatchdog(
                        scheduler,
                        config.requestTimeout(),
                        member.context.proposals(),
                        member.context.reads(),
                        member.driver.requestQueues(),
                        watchdogSignal);
        threads.setFailureSignal(watchdog::alert);
        Agent raft = new RaftAgent(member.driver, member.context.applier(), append, watchdog);
        threads.startNonBlocking("raft", raft, driver, idleNanos);
        var stalls =
                new StallLogger(
                        config.self(),
                        new MemberNames(names),
                        threads.stackOf("raft"),
                        threads.stackOf("apply"),
                        log);
        member.driver.monitor().setListener(stalls);
        this.watchdogThread = scheduler.newRunner(config.self().toString(), member::fail, null);
        watchdogThread.start(
                "watchdog", Agent.of(this::watch, watchdog::patience), watchdogSignal, idleNanos);
    }

    /**
     * Proposes a batch with one hand-off to the Raft thread. It does not check the commands against
     * the codec of a typed state machine.
     */
    public void submit(List<PendingProposal<R>> batch) {
        member.submit(batch);
        watchdog.alert();
    }

    /**
     * Proposes a large entry that every member stores and then drops as a duplicate. It may be
     * lost.
     */
    public void proposeTestEntry() {
        member.context.inbox().report(new DriverInbox.TestEntryRequested());
    }

    /** Proposes an entry at which the members that expect it hash their state. It may be lost. */
    public void proposeMarker(Bytes marker) {
        member.context.inbox().report(new DriverInbox.MarkerRequested(marker));
    }

    /** See {@link StateDigests#poll}. */
    public DigestProgress pollDigest(Bytes marker) {
        return member.context.applier().digests().poll(marker);
    }

    /** Has the apply thread call {@link StateMachine#maintain} without delay. Any thread. */
    public void requestMaintenance() {
        member.context.applier().wake();
    }

    /**
     * Wakes the driver after a test has stepped the wall clock. Returns whether this member leads,
     * and has yet to fire a timer that is due at {@code wallMillis}.
     */
    public boolean pollTimers(long wallMillis) {
        member.context.requestTurn();
        return status().role() == Standing.LEADER
                && !member.isStopped()
                && member.context.applier().state().timers().nextDeadlineMillis() <= wallMillis;
    }

    /** Like {@link #status}, but its applied index may lag, which saves a copy. */
    public Status publishedStatus() {
        return member.driver.published().status();
    }

    /** Within a {@link #query}, the exact index of the state that it sees. Any thread. */
    public long lastApplied() {
        return member.context.applier().lastApplied();
    }

    /** The index after which the state machine has applied every entry. Apply thread only. */
    public long restoredIndex() {
        return member.context.applier().restoredIndex();
    }

    /** Differs between clusters that were founded under one id. {@code index} must be applied. */
    public long originNonceAt(long index) {
        return member.context.applier().state().origin().nonceAt(index);
    }

    public BootGuard bootGuard() {
        return member.context.inbox().bootGuard();
    }

    /** What the member and its peers can decode. */
    public PeerCodecs codecs() {
        return member.context.inbox().codecs();
    }

    /** Whether another member gets work done that this one does not, or may do so unseen. */
    public boolean isOutpaced() {
        return member.driver.monitor().isOutpaced();
    }

    /** Whether this member's disk is full, and another member's is not. */
    public boolean isFullAlone() {
        return member.driver.monitor().isFullAlone();
    }

    private boolean watch() {
        if (!closing.get()) { // Closing the transport ends its event loops.
            threads.reportFailures();
            member.driver.monitor().watchRaftThread();
        }
        return watchdog.doWork();
    }

    /** See {@link Node#open(Path, Config, StateMachine, Function, Stop, VersionSupport)}. */
    public static <R> NodeRuntime<R> open(
            Path directory,
            Config config,
            StateMachine<R> machine,
            Function<Identity, Transport> network,
            Stop stop,
            VersionSupport versions)
            throws IOException {
        requireImplemented(versions);
        TimerApplier.requireUsable(machine);
        Members members = config.members();
        AgentScheduler scheduler = System::nanoTime;
        RandomSource random = scheduler.newRandomSource();
        Disk disk = FileDisk.open(directory);

        Identity identity =
                Identity.expected(
                        clusterIdOf(disk),
                        config.self(),
                        random.bits(),
                        members.voters().toString());
        RecoveryResult.Recovered storage =
                Recovery.openOrThrow(
                        disk,
                        identity,
                        members.all().size() == 1,
                        Limits.DEFAULT,
                        null,
                        machine instanceof DurableStateMachine<R> durable ? durable::open : null);
        BootGuard guard;
        Transport transport;
        try {
            Member.requireFits(machine, storage.wal());
            guard = BootGuard.open(storage, random, scheduler);
            guard.setWording(NodeWording.INSTANCE);
            transport = network.apply(storage.identity());
        } catch (IOException | RuntimeException failure) {
            storage.wal().close();
            throw failure;
        }
        return start(
                config,
                storage,
                guard,
                machine,
                transport,
                scheduler,
                stop,
                ignored -> "",
                versions);
    }

    /**
     * Starts a member, which takes ownership of {@code storage} and {@code transport}.
     *
     * @param names returns a member's name for the log, or an empty string if it has none
     */
    public static <R> NodeRuntime<R> start(
            Config config,
            RecoveryResult.Recovered storage,
            BootGuard guard,
            StateMachine<R> machine,
            Transport transport,
            AgentScheduler scheduler,
            Stop stop,
            Function<ServerId, String> names,
            VersionSupport versions) {
        requireImplemented(versions);
        TimerApplier.requireUsable(machine);
        NodeRuntime<R> node =
                new NodeRuntime<>(
                        config, storage, guard, machine, transport, scheduler, stop, names,
                        versions);
        try {
            transport.start(node.member.receiver());
        } catch (RuntimeException failure) {
            node.close();
            throw failure;
        }
        return node;
    }

    /** Only the simulator runs members that imitate another release. */
    private static void requireImplemented(VersionSupport versions) {
        if (versions.highest() > ClusterVersion.LATEST) {
            throw new IllegalArgumentException(
                    "the highest supported cluster version must be at most %d, was %d"
                            .formatted(ClusterVersion.LATEST, versions.highest()));
        }
        var _ = VersionSupport.of(versions.release(), versions.allowed()); // Checks the hold.
    }

    /** A directory that {@code Seed} has created has the cluster id of the application's choice. */
    private static long clusterIdOf(Disk disk) {
        try {
            return Recovery.readIdentity(disk).clusterId();
        } catch (IOException newOrDamaged) {
            return 1; // Recovery reports the damage.
        }
    }

    /** What a member with this state machine could decode. */
    public static CodecSupport codecSupportOf(StateMachine<?> machine) {
        return CommandValidator.supportOf(machine, machine.resultCodec() != null);
    }

    @Override
    public CompletableFuture<ChangeOutcome> readmit(ServerId id) {
        return switch (member.context.inbox().bootGuard().planReadmission(id)) {
            case ReadmissionPlan.Rejected(String reason) -> throw new IllegalStateException(reason);
            case ReadmissionPlan.Ready(var readmission) -> {
                Members current = members();
                Members next = Readmissions.with(current, id, readmission);
                yield next.equals(current)
                        ? CompletableFuture.completedFuture(new ChangeOutcome.Changed())
                        : changeMembers(current, next);
            }
        };
    }

    @Override
    public CompletableFuture<Outcome<R>> propose(Bytes command) {
        return admits(command, 1)
                ? watchdog.cover(member.propose(command))
                : CompletableFuture.completedFuture(new Outcome.Refused<>(Reason.NO_LEADER));
    }

    @Override
    public CompletableFuture<OpenSessionOutcome> openSession(Duration idleTimeout) {
        return watchdog.cover(member.openSession(idleTimeout));
    }

    @Override
    public CompletableFuture<SessionOutcome<R>> propose(
            RequestId id, Bytes command, Bytes identity) {
        return admits(command, 1)
                ? watchdog.cover(member.propose(id, command, identity))
                : CompletableFuture.completedFuture(new SessionOutcome.Failed<>(Reason.NO_LEADER));
    }

    /**
     * Like {@link #propose(RequestId, Bytes)}, for commands with consecutive numbers that have
     * passed {@link #admits}. Each fails with {@link Reason#BUSY} unless the session's previous
     * request has run, or it is the first incomplete. A retry must therefore carry the current
     * {@link RequestId#firstIncomplete}.
     *
     * <p>The request timeout starts again while the member is applying proposals of its own,
     * because a request that times out behind slow predecessors would still run, and lose its
     * result.
     */
    public void proposeInOrder(RequestId first, List<Bytes> batch, OrderedListener<R> listener) {
        member.proposeInOrder(first, batch, listener);
        watchdog.alert();
    }

    /** See {@link CommandValidator#admit}. */
    public boolean admits(Bytes command, int declaredVersion) {
        return member.commands.admit(command, declaredVersion);
    }

    @Override
    public CompletableFuture<CloseSessionOutcome> closeSession(SessionId id) {
        return watchdog.cover(member.closeSession(id));
    }

    @Override
    public SessionStats sessionStats() {
        return member.sessionStats();
    }

    @Override
    public boolean isBusy() {
        return member.isBusy();
    }

    @Override
    public CompletableFuture<ReadOutcome> read(ReadMode mode) {
        return watchdog.cover(member.read(mode));
    }

    /**
     * Like {@link #read(ReadMode)}, with one thread hand-off less: if the read index is already
     * applied, the Raft thread completes the future. A callback may therefore run while the apply
     * thread applies a command, and delays heartbeats while it runs. It should only pass the read
     * on to another thread.
     */
    public CompletableFuture<ReadOutcome> readDirect(ReadMode mode) {
        return watchdog.cover(member.readDirect(mode));
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<QueryOutcome<T>> read(
            ReadMode mode, Supplier<T> query) {
        return watchdog.cover(member.read(mode, query));
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<QueryOutcome<T>> query(
            Supplier<T> query) {
        return watchdog.cover(member.query(query));
    }

    @Override
    public CompletableFuture<ReadOutcome> awaitApplied(long index) {
        return watchdog.cover(member.awaitApplied(index));
    }

    @Override
    public CompletableFuture<ReadOutcome> awaitApplied(long index, Duration timeout) {
        return watchdog.cover(member.awaitApplied(index, timeout));
    }

    @Override
    public CompletableFuture<SaveSnapshotOutcome> saveSnapshot() {
        return watchdog.cover(member.saveSnapshot());
    }

    @Override
    public CompletableFuture<SaveSnapshotOutcome> saveSnapshot(Duration timeout) {
        return watchdog.cover(member.saveSnapshot(timeout));
    }

    @Override
    public List<FollowerStatus> followers() {
        return member.followers();
    }

    @Override
    public void addListener(NodeListener listener) {
        member.addListener(listener);
    }

    @Override
    public void removeListener(NodeListener listener) {
        member.removeListener(listener);
    }

    @Override
    public boolean hasCaughtUp() {
        return member.hasCaughtUp();
    }

    @Override
    public Readiness readiness() {
        return member.readiness();
    }

    /** The entries of the log, committed or not, that the state machine lacks. Any thread. */
    public long unappliedEntries() {
        Status status = status();
        long applied = Math.max(status.lastApplied(), member.context.applier().stored().index());
        return Math.max(0, status.lastLogIndex() - applied);
    }

    @Override
    public Readiness loadLocalState() {
        return member.loadLocalState();
    }

    /**
     * Completes with true if a majority confirmed, after this call, that this member is the leader;
     * otherwise with false, at the latest after {@link Config#requestTimeout()}. Unlike {@link
     * #read} it does not wait for the state machine, which may lack committed commands.
     */
    public CompletableFuture<Boolean> confirmLeadership() {
        return watchdog.cover(member.confirmLeadership());
    }

    @Override
    public CompletableFuture<ImageOutcome> snapshot() {
        return watchdog.cover(member.snapshot());
    }

    @Override
    public CompletableFuture<ImageOutcome> snapshot(Duration captureTimeout) {
        return watchdog.cover(member.snapshot(captureTimeout));
    }

    /**
     * Reports that reading or closing a result of {@link #snapshot()} has failed. The member logs
     * and counts that like the failure of a snapshot of its own.
     */
    public void reportSnapshotFailure(long index, Throwable cause) {
        Objects.requireNonNull(cause, "cause");
        member.context.snapshotWorker().guard().report(Step.BACKUP, index, cause);
    }

    @Override
    public Members members() {
        return member.members();
    }

    @Override
    public int clusterVersion() {
        return member.clusterVersion();
    }

    @Override
    public SortedMap<ServerId, VersionSupport> memberVersions() {
        return member.memberVersions();
    }

    @Override
    public boolean isRemoved(ServerId id) {
        return member.isRemoved(id);
    }

    @Override
    public CompletableFuture<ChangeOutcome> changeMembers(Members expected, Members next) {
        return watchdog.track(member.changeMembers(expected, next), ChangeOutcome.Unknown::new);
    }

    @Override
    public CompletableFuture<TransferOutcome> transferLeadership(@Nullable ServerId to) {
        return watchdog.track(member.transferLeadership(to), TransferOutcome.Failed::new);
    }

    @Override
    public Status status() {
        return member.currentStatus();
    }

    @Override
    public NodeMetrics metrics() {
        return member.metrics();
    }

    @Override
    public void setScrubPolicy(ScrubPolicy policy) {
        member.setScrubPolicy(policy);
    }

    @Override
    public Stats stats() {
        return member.stats();
    }

    @Override
    public boolean isDiskFull() {
        return member.isDiskFull();
    }

    @Override
    public void stop() {
        stop(CLOSE_TIMEOUT);
    }

    @Override
    public void stop(Duration closeTimeout) {
        switch (HandOver.attempt(this, config.core().electionTimeoutMin())) {
            case NOT_NEEDED, TRANSFERRED -> {}
            case FAILED -> logger.log(Level.INFO, HAND_OVER_FAILURE.formatted("failed"));
            case TIMED_OUT -> logger.log(Level.INFO, HAND_OVER_FAILURE.formatted("timed out"));
            case INTERRUPTED -> Thread.currentThread().interrupt();
        }
        close(closeTimeout);
    }

    /** Spares the next start a replay. The log has everything, so a failure loses nothing. */
    private void flushMachine() {
        try {
            // A member that has failed does not flush.
            BooleanSupplier flushed =
                    member.isStopped() ? null : member.context.applier().flushMachine();
            long deadline = System.nanoTime() + CLOSE_FLUSH_NANOS;
            while (flushed != null && !flushed.getAsBoolean()) {
                if (System.nanoTime() - deadline >= 0) {
                    logger.log(
                            Level.INFO,
                            "the state machine did not flush within 10 s; the next start applies"
                                    + " the rest again");
                    return;
                }
                Thread.interrupted(); // The machine may have set the flag, which would end the
                // pause.
                LockSupport.parkNanos(FLUSH_POLL_NANOS);
            }
        } catch (RuntimeException failure) {
            logger.log(
                    Level.WARNING,
                    "flushing the state machine failed; the next start applies the rest again",
                    failure);
        }
    }

    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    @Override
    public void close(Duration timeout) {
        long timeoutNanos = Member.toNanos(timeout);
        if (closing.getAndSet(true)) {
            return;
        }
        Thread caller = Thread.currentThread();
        FutureTask<Boolean> transportClosing = new FutureTask<>(transport::close, true);
        if (threads.isInTurn()) {
            transportClosing.run(); // On another thread, the transport would wait for this loop.
        }
        threads.runShutdown(() -> shutDown(caller, transportClosing), timeoutNanos);
        if (!closed.isDone()) {
            closeTimedOut = true;
            TimeoutException stuck = threads.describeStuck();
            String message =
                    "member %s did not close within %d ms: %s; its directory stays locked until that thread returns"
                            .formatted(config.self(), timeout.toMillis(), stuck.getMessage());
            throw new UncheckedIOException(message, new IOException(stuck));
        }
        if (closed.isCompletedExceptionally()) {
            Throwable failure = closed.exceptionNow();
            throw failure instanceof RuntimeException thrown
                    ? thrown
                    : new IllegalStateException("closing the member failed", failure);
        }
    }

    @Override
    public CompletableFuture<Void> whenClosed() {
        return closed.copy();
    }

    private void shutDown(Thread caller, FutureTask<Boolean> transportClosing) {
        try {
            watchdog.onClosing();
            try {
                transportClosing.run();
                if (transportClosing.state() == Future.State.FAILED) {
                    throw transportClosing.exceptionNow();
                }
            } finally {
                stopThreads(caller);
                flushMachine();
                stopThreads(caller);
                member.close();
                log.flush();
            }
            closed.complete(null);
        } catch (Throwable failure) {
            closed.completeExceptionally(failure);
        } finally {
            watchdogThread.stop(caller);
        }
    }

    /** The caller of close may be one of the threads. It is idle only for as long as it waits. */
    private void stopThreads(Thread caller) {
        threads.stop(caller);
        if (closeTimedOut) {
            threads.stop(Thread.currentThread());
        }
    }
}
