package io.jangada.node;

import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.node.internal.log.AsyncLogger;
import io.jangada.node.internal.log.MemberNames;
import io.jangada.node.internal.log.RaftEventLogger;
import io.jangada.node.internal.log.StallLogger;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.DriverInbox.SnapshotFailed.Step;
import io.jangada.node.internal.queue.PendingProposal;
import io.jangada.node.internal.queue.RequestWatchdog;
import io.jangada.node.internal.thread.HandOver;
import io.jangada.node.internal.thread.NodeAccess;
import io.jangada.node.internal.thread.PartRunner;
import io.jangada.node.internal.thread.PartScheduler;
import io.jangada.node.internal.thread.WakeSignal;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.RequestTracker;
import io.jangada.node.session.SessionError;
import io.jangada.node.session.SessionId;
import io.jangada.node.session.SessionLimits;
import io.jangada.node.session.SessionStats;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Lane;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.Opening;
import io.jangada.node.storage.Recovery;
import io.jangada.node.storage.ScrubPolicy;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Probes;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Status;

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

/**
 * A running Raft member. Most applications use it through {@code RaftNode} of the module {@code
 * embedded}, which adds the directory, the network and joining. It replicates commands to a {@link
 * StateMachine} on every member of a cluster.
 *
 * <p>Start a member with {@link #open}, write with {@link #propose}, call {@link #read} before a
 * linearizable read of the state machine, and shut down with {@link #stop}. Every member accepts
 * proposals, reads and membership changes; a follower forwards them to the leader.
 *
 * <p>This class is thread-safe. Request methods never block, and their futures never complete
 * exceptionally: a failure is a value, such as {@link Outcome.Refused}. Futures are completed on
 * the member's own threads, typically results on the apply thread and failures on the Raft thread.
 * A callback must therefore be short and must never block; use an {@code …Async} stage for anything
 * else.
 *
 * <p>The member logs elections, membership changes and snapshots to the {@link System.Logger} named
 * after this class. It does so on a thread of its own, so a slow logger does not delay Raft.
 *
 * @param <R> the result type of the state machine
 */
public final class Node<R> implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Node.class.getName());

    /** Parts are woken for their work, or state their own deadlines. */
    private static final long UNTIMED_IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long {@link #close} waits for a durable state machine's flush, and how often it asks. */
    private static final long CLOSE_FLUSH_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(20);
    private static final long FLUSH_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final String HAND_OVER_FAILURE =
            "leadership transfer before shutdown %s; the remaining members will elect a leader";

    static {
        NodeAccess.install(new InternalFactories());
    }

    private final Config config;
    private final Member<R> member;
    private final CommandValidator commands;
    private final Transport transport;
    private final PartRunner threads;
    private final System.Logger logger;
    private final AsyncLogger log;
    private final RequestWatchdog watchdog;

    /** Apart from the other threads, because it runs until they have ended. */
    private final PartRunner watchdogThread;

    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile boolean closeTimedOut;

    /** Starts the threads, but not the transport. */
    private Node(
            Config config,
            Opening.Recovered storage,
            StateMachine<R> machine,
            Transport transport,
            PartScheduler scheduler,
            Stop stop,
            Function<ServerId, String> names,
            VersionSupport versions) {
        this.config = config;
        this.transport = transport;
        RaftCodec<?> commandCodec =
                machine instanceof TypedStateMachine<?, ?> typed
                        ? Objects.requireNonNull(
                                typed.commandCodec(), "commandCodec() returned null")
                        : null;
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
                Member.assemble(
                        config,
                        storage,
                        machine,
                        transport,
                        scheduler,
                        scheduler.newChance(),
                        stop,
                        new Member.Wakes(driver, apply, snapshot, wakeDisk),
                        new Member.Instruments(Probes.NONE, events),
                        versions,
                        scheduler.budget());
        this.commands = new CommandValidator(commandCodec, member);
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
        // Wake the append thread only at the end of the driver's turn. Otherwise it would fsync the
        // turn's first append alone, costing two fsyncs, acknowledgements and commits for one
        // batch.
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
        Part raft = beforeEachTurn(member.context.applier()::wakeForMaintenance, member.driver());
        threads.startNonBlocking(
                "raft", append.deferDuring(watchdog.watch(raft)), driver, idleNanos);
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
                "watchdog",
                beforeEachTurn(this::reportFailures, watchdog),
                watchdogSignal,
                idleNanos);
    }

    void submit(List<PendingProposal<R>> batch) {
        member.submit(batch);
        watchdog.alert();
    }

    void proposeTestEntry() {
        member.context.inbox().report(new DriverInbox.TestEntryRequested());
    }

    Status publishedStatus() {
        return member.driver.published().status();
    }

    PeerCodecs codecs() {
        return commands.peers();
    }

    boolean isStalledWithCluster() {
        return member.driver.monitor().isStalledWithCluster();
    }

    private void reportFailures() {
        if (!closing.get()) { // Closing the transport ends its event loops.
            threads.reportFailures();
            member.driver.monitor().watchRaftThread();
        }
    }

    private static Part beforeEachTurn(Runnable action, Part part) {
        return new Part() {
            @Override
            public boolean turn() {
                action.run();
                return part.turn();
            }

            @Override
            public long patience(long usual) {
                return part.patience(usual);
            }
        };
    }

    /**
     * Starts a member on an in-memory network with the default settings: a heartbeat every 100 ms
     * and an election timeout of 1 s. After a fatal error the member logs one line to the logger
     * {@code jangada} and fails all requests with {@link Reason#STOPPED}.
     *
     * @param directory the member's data directory, which is created if it does not exist
     * @param members the initial configuration, the same on all members and at every start
     * @param machine a state machine in its initial state; the member restores it from the
     *     directory
     * @throws IOException if the directory cannot be used; the message says why
     */
    public static <R> Node<R> open(
            Path directory,
            ServerId self,
            Members members,
            StateMachine<R> machine,
            LocalNetwork network)
            throws IOException {
        return open(
                directory,
                Config.of(self, members, Settings.of(100, 1000)),
                machine,
                ignored -> network.transport(self),
                (reason, ignored) -> System.getLogger("jangada").log(Level.ERROR, reason));
    }

    /**
     * Starts a member with the given settings and transport. It recovers the data directory before
     * it returns, but does not wait for a leader or for the state machine to catch up; see {@link
     * #hasCaughtUp}.
     *
     * @param directory the member's data directory, which is created if it does not exist
     * @param machine a state machine in its initial state; the member restores it from the
     *     directory
     * @param network creates the transport from the identity stored in the directory; the member
     *     starts and closes it
     * @param stop the handler for fatal errors and for this member's removal
     * @throws IOException if the directory cannot be used; the message says why
     */
    public static <R> Node<R> open(
            Path directory,
            Config config,
            StateMachine<R> machine,
            Function<Identity, Transport> network,
            Stop stop)
            throws IOException {
        return open(directory, config, machine, network, stop, VersionSupport.DEFAULT);
    }

    /**
     * Like {@link #open(Path, Config, StateMachine, Function, Stop)}, for a member that lets the
     * {@linkplain ClusterVersion cluster version} rise as far as {@code versions} allows.
     */
    public static <R> Node<R> open(
            Path directory,
            Config config,
            StateMachine<R> machine,
            Function<Identity, Transport> network,
            Stop stop,
            VersionSupport versions)
            throws IOException {
        Members members = config.members();
        Identity identity =
                Identity.expected(
                        1, config.self(), Chance.system().bits(), members.voters().toString());
        boolean singleMember = members.all().size() == 1;
        Disk disk = FileDisk.open(directory);
        Opening opening =
                machine instanceof DurableStateMachine<R> durable
                        ? Recovery.open(disk, identity, singleMember, Limits.DEFAULT, durable::open)
                        : Recovery.open(disk, identity, singleMember, Limits.DEFAULT);
        return switch (opening) {
            case Opening.Refused(var reason) -> throw new IOException(reason);
            case Opening.Recovered storage -> {
                Transport transport;
                try {
                    Member.requireFits(machine, storage.journal());
                    transport = network.apply(storage.identity());
                } catch (RuntimeException failure) {
                    storage.journal().close();
                    throw failure;
                }
                yield start(
                        config,
                        storage,
                        machine,
                        transport,
                        System::nanoTime,
                        stop,
                        ignored -> "",
                        versions);
            }
        };
    }

    /**
     * Starts a member on storage that the caller has opened with {@link Recovery#open}. The member
     * takes ownership of {@code storage} and {@code transport}, and closes them in {@link #close}.
     */
    public static <R> Node<R> start(
            Config config,
            Opening.Recovered storage,
            StateMachine<R> machine,
            Transport transport,
            Clock clock,
            Stop stop) {
        return start(config, storage, machine, transport, clock, stop, ignored -> "");
    }

    /**
     * Starts a member whose log lines show member names next to the ids.
     *
     * @param names returns a member's name, or an empty string if it has none; the member calls it
     *     on its logging thread, and in {@link #close}
     */
    public static <R> Node<R> start(
            Config config,
            Opening.Recovered storage,
            StateMachine<R> machine,
            Transport transport,
            Clock clock,
            Stop stop,
            Function<ServerId, String> names) {
        return start(
                config, storage, machine, transport, clock, stop, names, VersionSupport.DEFAULT);
    }

    /**
     * Starts a member that lets the {@linkplain ClusterVersion cluster version} rise as far as
     * {@code versions} allows. The other overloads hold it at {@link ClusterVersion#INITIAL}.
     */
    public static <R> Node<R> start(
            Config config,
            Opening.Recovered storage,
            StateMachine<R> machine,
            Transport transport,
            Clock clock,
            Stop stop,
            Function<ServerId, String> names,
            VersionSupport versions) {
        return startOn(config, storage, machine, transport, clock::now, stop, names, versions);
    }

    static <R> Node<R> startOn(
            Config config,
            Opening.Recovered storage,
            StateMachine<R> machine,
            Transport transport,
            PartScheduler scheduler,
            Stop stop,
            Function<ServerId, String> names,
            VersionSupport versions) {
        Node<R> node =
                new Node<>(config, storage, machine, transport, scheduler, stop, names, versions);
        try {
            transport.start(node.member.receiver());
        } catch (RuntimeException failure) {
            node.close();
            throw failure;
        }
        return node;
    }

    /**
     * Replicates {@code command} and applies it to the state machine of every member.
     *
     * <p>The future completes with {@link Outcome.Applied} once this member has applied the
     * command, or with {@link Outcome.Refused}, at the latest after {@link
     * Config#requestTimeout()}. One call applies the command at most once, even across leader
     * changes. Calling again after a failure can apply it twice; see {@link
     * Reason#mayHaveBeenApplied}. In a {@linkplain #openSession session} it cannot.
     *
     * <p>Proposals that are pending at the same time may be applied in any order. To order two
     * commands, wait for the result of the first.
     *
     * @param command at most {@link Config#commandBytesMax()} bytes
     * @throws IllegalArgumentException if a {@link TypedStateMachine} cannot decode the command, or
     *     another member lacks its {@linkplain RaftCodec#withVersion version}
     */
    public CompletableFuture<Outcome<R>> propose(Bytes command) {
        return commands.admit(command)
                ? watchdog.cover(member.propose(command))
                : CompletableFuture.completedFuture(new Outcome.Refused<>(Reason.NO_LEADER));
    }

    /**
     * Opens a client session, in which a command is applied at most once however often it is
     * retried (Raft thesis §6.3). It needs a {@link StateMachine#resultCodec} and {@linkplain
     * ClusterVersion cluster version} 2, and is otherwise rejected with {@link
     * SessionError#UNSUPPORTED}.
     *
     * <p>While this member is at version 1, as it is right after a start, each session method first
     * waits for a {@link #read}, and may take twice {@link Config#requestTimeout()}.
     *
     * @param idleTimeout how long the session stays open without a request. It ends sooner only if
     *     it is closed, or is the least recently used one at a {@linkplain SessionLimits limit}
     * @throws IllegalArgumentException unless the timeout is from 100 ms to 24 hours
     */
    public CompletableFuture<OpenSessionOutcome> openSession(Duration idleTimeout) {
        return watchdog.cover(member.openSession(idleTimeout));
    }

    /**
     * Like {@link #propose(Bytes)}, for one attempt of a request in a session. Of all attempts with
     * the same session and sequence number, at whichever members, at most one runs the command, and
     * the later ones get its result. Requests that are in flight together may be applied in any
     * order.
     *
     * @param id usually from a {@link RequestTracker}
     * @param command the same bytes in every attempt, at most {@link Config#commandBytesMax()}
     */
    public CompletableFuture<SessionOutcome<R>> propose(RequestId id, Bytes command) {
        return propose(id, command, command);
    }

    /**
     * Like {@link #propose(RequestId, Bytes)}, for a command whose bytes differ between attempts,
     * for example because the proposer adds a timestamp or a random id.
     *
     * @param identity the same bytes in every attempt, such as the client's request. A hash of
     *     them, instead of the command, detects a {@link SessionError#COMMAND_MISMATCH}
     */
    public CompletableFuture<SessionOutcome<R>> propose(
            RequestId id, Bytes command, Bytes identity) {
        return commands.admit(command)
                ? watchdog.cover(member.propose(id, command, identity))
                : CompletableFuture.completedFuture(new SessionOutcome.Failed<>(Reason.NO_LEADER));
    }

    /**
     * Ends a session and frees its responses. Its requests that are not applied by then are
     * rejected with {@link SessionError#EXPIRED}. Closing an unknown session succeeds.
     */
    public CompletableFuture<CloseSessionOutcome> closeSession(SessionId id) {
        return watchdog.cover(member.closeSession(id));
    }

    /** Returns a live view of this member's session table, for monitoring. */
    public SessionStats sessionStats() {
        return member.sessionStats();
    }

    /**
     * Returns whether a proposal would currently fail with {@link Reason#BUSY}. A server can use
     * this to shed load before it parses a request.
     */
    public boolean isBusy() {
        return member.isBusy();
    }

    /**
     * Waits until a read of this member's state machine is linearizable, using ReadIndex (Raft
     * thesis §6.4).
     *
     * <p>When the future completes with {@link ReadOutcome.Ready}, the state machine reflects every
     * command that was acknowledged on any member before this call. The caller then reads the state
     * machine directly, while the apply thread may be applying further commands. Otherwise the
     * future completes with {@link ReadOutcome.Refused}, after about {@link
     * Config#requestTimeout()} at the latest. Retrying is always safe.
     */
    public CompletableFuture<ReadOutcome> read() {
        return read(ReadMode.READ_INDEX);
    }

    /**
     * Like {@link #read()}, in the given mode. {@link ReadMode#LEASE} is faster but relies on
     * bounded clock drift.
     */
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

    /**
     * Runs {@code query} on a state that includes every command that was acknowledged on any member
     * before this call. It is {@link #read(ReadMode)} followed by {@link #query}, with one {@link
     * Config#requestTimeout()} for both and no thread hand-off between them.
     */
    public <T extends @Nullable Object> CompletableFuture<QueryOutcome<T>> read(
            ReadMode mode, Supplier<T> query) {
        return watchdog.cover(member.read(mode, query));
    }

    /**
     * Runs {@code query} on this member's current state, which may be stale, and empty after a
     * start. The apply thread runs it between two commands, after {@link StateMachine#applied} and
     * never during a restore, so the state machine needs no locks.
     *
     * <p>The query must not change the state, and must not return a part of it that later commands
     * modify. No command is applied while it runs, so it must not wait for this member. If it
     * throws, the future completes with {@link QueryOutcome.Threw} and the member continues.
     *
     * <p>At most {@link Config#readsMax()} queries may be pending, each for {@link
     * Config#requestTimeout()}.
     */
    public <T extends @Nullable Object> CompletableFuture<QueryOutcome<T>> query(
            Supplier<T> query) {
        return watchdog.cover(member.query(query));
    }

    /** Like {@link #awaitApplied(long, Duration)}, for at most {@link Config#requestTimeout()}. */
    public CompletableFuture<ReadOutcome> awaitApplied(long index) {
        return watchdog.cover(member.awaitApplied(index));
    }

    /**
     * Completes with {@link ReadOutcome.Ready} once this member has applied all entries up to
     * {@code index}. With the index of an {@link Outcome.Applied}, a client reads its own write on
     * another member, without a message to the leader. Such a read may lack later writes, so it is
     * not linearizable. At most {@link Config#readsMax()} calls may be pending.
     *
     * @param timeout the time after which the call fails with {@link Reason#TIMED_OUT}; more than a
     *     year counts as a year
     * @throws IllegalArgumentException if the index is negative or the timeout is not positive
     */
    public CompletableFuture<ReadOutcome> awaitApplied(long index, Duration timeout) {
        return watchdog.cover(member.awaitApplied(index, timeout));
    }

    /** Like {@link #saveSnapshot(Duration)}, with a timeout of ten minutes. */
    public CompletableFuture<SaveSnapshotOutcome> saveSnapshot() {
        return watchdog.cover(member.saveSnapshot());
    }

    /**
     * Writes a snapshot to this member's data directory now, and compacts the log as far as the
     * {@link SnapshotPolicy} allows. The future completes when a durable snapshot contains
     * everything that this member had applied before the call.
     *
     * <p>For a {@link DurableStateMachine} it flushes the machine and writes only a checkpoint.
     *
     * <p>If a snapshot is being written or downloaded, the call waits for it, and writes another
     * only if that one is too old. Concurrent calls share a snapshot.
     *
     * @param timeout the time after which the call fails with {@link Reason#TIMED_OUT}. The file is
     *     written and then verified, each at {@link SnapshotPolicy#bytesPerSecond()}
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public CompletableFuture<SaveSnapshotOutcome> saveSnapshot(Duration timeout) {
        return watchdog.cover(member.saveSnapshot(timeout));
    }

    /**
     * Returns the replication progress of all other members, ordered by id, or an empty list unless
     * this member leads. The figures are up to one heartbeat interval old.
     */
    public List<FollowerStatus> followers() {
        return member.followers();
    }

    /**
     * Adds a listener for changes of leadership and membership, unless it is already added. It
     * first receives the current state: the committed configuration, if this member knows one, and
     * then the leadership.
     *
     * @throws IllegalStateException if the member already has 64 listeners
     */
    public void addListener(NodeListener listener) {
        member.addListener(listener);
    }

    /** Removes a listener. A call that the Raft thread has already begun may still arrive. */
    public void removeListener(NodeListener listener) {
        member.removeListener(listener);
    }

    /**
     * Whether a {@link #read} has succeeded since this member started, so that its state machine
     * has everything that was acknowledged before the start. Until then the state machine may be
     * empty or arbitrarily old, and should not be shown even to a client that accepts stale reads.
     * The member makes that read by itself as soon as it knows a leader.
     */
    public boolean hasCaughtUp() {
        return member.hasCaughtUp();
    }

    /** Returns whether this member can serve requests now, and if not, why. It sends no message. */
    public Readiness readiness() {
        return member.readiness();
    }

    /**
     * Prepares a {@link #snapshot} without a quorum, and returns how far that is. A member that has
     * found no leader since its start applies the entries that it knew to be committed before it
     * stopped.
     *
     * @return {@link Readiness#READY} if the state is complete, although it may be stale; the cause
     *     {@link Readiness.Cause#CATCHING_UP} if the caller should ask again; any other cause if
     *     the member has no such state
     */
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

    /**
     * Takes a snapshot of this member's state machine, for example for a backup. The caller reads
     * it and must close it. The snapshot may lack commands that other members have acknowledged;
     * call {@link #read} first to include them. This call neither writes a snapshot file nor
     * compacts the log.
     *
     * <p>It fails with {@link Reason#TIMED_OUT} unless the apply thread calls {@link
     * StateMachine#snapshot} within {@link Config#requestTimeout()}, and that returns within ten
     * minutes.
     */
    public CompletableFuture<ImageOutcome> snapshot() {
        return watchdog.cover(member.snapshot());
    }

    /**
     * Like {@link #snapshot()}, with another limit in place of the ten minutes.
     *
     * @throws IllegalArgumentException if the timeout is not positive
     */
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

    /**
     * @deprecated Use {@link #snapshot}.
     */
    @Deprecated
    public CompletableFuture<ImageOutcome> image() {
        return snapshot();
    }

    /**
     * Returns the cluster configuration in effect on this member: the latest in its log, committed
     * or not. Call {@link #read} first to see every change that has been acknowledged.
     */
    public Members members() {
        return member.members();
    }

    /**
     * Returns the {@linkplain ClusterVersion cluster version} that this member has applied. After a
     * start it is {@link ClusterVersion#INITIAL} until the member has restored its snapshot or
     * replayed its log; see {@link #hasCaughtUp}. Commands of this version may be proposed.
     */
    public int clusterVersion() {
        return member.clusterVersion();
    }

    /**
     * Returns the release and the cluster versions of each member, this one included, as it last
     * advertised them. A member that has not connected since this one started is absent.
     */
    public SortedMap<ServerId, VersionSupport> memberVersions() {
        return member.memberVersions();
    }

    /**
     * Returns whether this member knows that the cluster has removed {@code id}. From cluster
     * version 2 on, the cluster keeps the last 16,384 removed ids and refuses to add them again.
     */
    public boolean isRemoved(ServerId id) {
        return member.isRemoved(id);
    }

    /**
     * Changes the cluster configuration from {@code expected} to {@code next}, like a
     * compare-and-set. Only one change can be in progress at a time.
     *
     * <p>A change that adds or removes more than one voter goes through a joint configuration,
     * which needs a majority of both the old and the new voters (Raft thesis §4.3). A new voter
     * must first be a learner that has caught up. The leader promotes a learner in {@link
     * Members#joining} automatically once it has.
     *
     * @param expected the configuration that must be in effect, usually from {@link #members}
     */
    public CompletableFuture<ChangeOutcome> changeMembers(Members expected, Members next) {
        return watchdog.track(member.changeMembers(expected, next), ChangeOutcome.Unknown::new);
    }

    /**
     * Transfers leadership from this member, which must be the leader (Raft thesis §3.10). The
     * target first has one election timeout to apply what is committed. New proposals wait during
     * the transfer, for at most twice the minimum election timeout.
     *
     * @param to the voter that should lead, or null for the responsive voter with the longest log
     */
    public CompletableFuture<TransferOutcome> transferLeadership(@Nullable ServerId to) {
        return watchdog.track(member.transferLeadership(to), TransferOutcome.Failed::new);
    }

    /**
     * @deprecated Use {@link #transferLeadership}.
     */
    @Deprecated
    public CompletableFuture<TransferOutcome> transfer(@Nullable ServerId to) {
        return transferLeadership(to);
    }

    /**
     * Returns this member's role, term, leader and log indexes, as last published by the Raft and
     * apply threads.
     */
    public Status status() {
        return member.currentStatus();
    }

    /** Returns a live view of this member's queue depths and latencies, for monitoring. */
    public NodeMetrics metrics() {
        return member.metrics();
    }

    /**
     * Sets how the member reads its log back to find damage; {@link ScrubPolicy#DEFAULT} until this
     * is called. Any thread may call it.
     */
    public void setScrubPolicy(ScrubPolicy policy) {
        member.setScrubPolicy(policy);
    }

    /** Returns this member's counters and gauges, for monitoring. */
    public Stats stats() {
        return member.stats();
    }

    /**
     * Returns whether the disk has no room for the next segment of the write-ahead log. Until it
     * has, proposals fail with {@link Reason#NO_SPACE}; everything else keeps working.
     */
    public boolean isDiskFull() {
        return member.isDiskFull();
    }

    /**
     * @deprecated Use {@link #isDiskFull}.
     */
    @Deprecated
    public boolean spaceShort() {
        return isDiskFull();
    }

    /**
     * Shuts down gracefully: if this member leads and there is another voter, transfers leadership,
     * then calls {@link #close}. It blocks for up to twice the minimum election timeout for the
     * transfer.
     */
    public void stop() {
        stop(CLOSE_TIMEOUT);
    }

    /** Like {@link #stop()}, with the timeout for {@link #close(Duration)}. */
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

    /**
     * Stops the member without transferring leadership, waits for its threads, and closes its
     * transport and files. Acknowledged commands are durable, and pending requests fail with {@link
     * Reason#STOPPED}. It flushes a {@link DurableStateMachine}, waiting for at most ten seconds;
     * close that machine afterwards.
     *
     * <p>A second call returns at once without waiting for the first, because the first may be
     * waiting for the second caller's thread.
     *
     * @throws UncheckedIOException if a file cannot be closed, or if closing has not finished
     *     within 20 seconds, usually because the state machine or a callback blocks. The member
     *     then keeps its directory locked and finishes when that code returns; see {@link
     *     #whenClosed}
     */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Like {@link #close()}, with another limit in place of the 20 seconds.
     *
     * @throws IllegalArgumentException if the timeout is not positive
     */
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

    /**
     * Returns a future that completes when {@link #close} has finished, even after its timeout. The
     * state machine gets no more calls then, and the directory is free. If closing fails, the
     * future fails with that exception.
     */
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
