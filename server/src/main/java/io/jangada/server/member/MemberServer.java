package io.jangada.server.member;

import io.jangada.database.Commands;
import io.jangada.database.DurableDatabase;
import io.jangada.database.consistency.ConsistencyChecker;
import io.jangada.kv.Limits;
import io.jangada.kv.Result;
import io.jangada.node.ClusterVersion;
import io.jangada.node.LatencyListener;
import io.jangada.node.Node;
import io.jangada.node.NodeMetrics;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Readiness;
import io.jangada.node.Stop;
import io.jangada.node.TransferOutcome;
import io.jangada.node.Transport;
import io.jangada.node.VersionSupport;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.storage.Manifest;
import io.jangada.node.storage.Opening;
import io.jangada.node.storage.ScrubPolicy;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Standing;
import io.jangada.server.admission.AdmissionController;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.console.ClusterStateReader;
import io.jangada.server.console.PeerReports;
import io.jangada.server.console.Timeline;
import io.jangada.server.datadir.ClusterBootstrap;
import io.jangada.server.datadir.CorruptAlarmFile;
import io.jangada.server.datadir.DataDirectory;
import io.jangada.server.datadir.RemovalMarker;
import io.jangada.server.datadir.StoreDirectory;
import io.jangada.server.datadir.StoreScrubber;
import io.jangada.server.etcd.Services;
import io.jangada.server.etcd.cluster.MemberChangeExecutor;
import io.jangada.server.etcd.cluster.MemberChangeValidator;
import io.jangada.server.etcd.kv.AutoCompaction;
import io.jangada.server.etcd.lease.LeaseRenewalBatcher;
import io.jangada.server.etcd.maintenance.BackupSettings;
import io.jangada.server.etcd.maintenance.HealthService;
import io.jangada.server.etcd.rpc.ServiceLimits;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.ClusterQuota;
import io.jangada.server.etcd.state.MemberAttributes;
import io.jangada.server.etcd.state.MemberView;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServerCounters;
import io.jangada.server.etcd.state.ServerStateMachine;
import io.jangada.server.etcd.state.StoreEventLog;
import io.jangada.server.etcd.state.TimeoutClassifier;
import io.jangada.server.etcd.state.Version;
import io.jangada.server.etcd.watch.WatchDispatcher;
import io.jangada.server.frontend.ClientFrontend;
import io.jangada.server.memory.MemoryAccount;
import io.jangada.server.memory.MemoryBudget;
import io.jangada.server.memory.MemoryKind;
import io.jangada.server.memory.StateMemory;
import io.jangada.server.metrics.DurationHistogram;
import io.jangada.server.monitor.CertificateMetrics;
import io.jangada.server.monitor.HealthEndpoints;
import io.jangada.server.monitor.HeartbeatMonitor;
import io.jangada.server.monitor.MemberMetrics;
import io.jangada.server.monitor.MemoryMetrics;
import io.jangada.server.monitor.PeerMetrics;
import io.jangada.server.monitor.StoreMetrics;
import io.jangada.server.peer.PeerEndpoints;
import io.jangada.transport.GrpcTransport;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Wires and runs one member. It starts the data directory first, then the Raft node with its peer
 * transport, then the client frontend. It stops them in reverse order, after transferring
 * leadership.
 */
public final class MemberServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MemberServer.class.getName());
    private static final long READY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long NOT_READY_LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The member's own commands are not requests, so a low request limit must not reject them. */
    private static final int NODE_COMMAND_BYTES_MIN = 4 << 20;

    private final ServerConfig config;
    private final StoreDirectory store;
    private final boolean snapshotLost;
    private final Node<Result> node;
    private final Replica replica;
    private final ReadinessMonitor monitor;
    private final HealthService health;
    private final WatchDispatcher watchDispatcher;
    private final LeaseRenewalBatcher leaseRenewals;
    private final AuthTokens tokens;
    private final AutoCompaction compaction;
    private final ClusterVersionLog versionLog;
    private final AttributePublisher publisher;
    private final StoreScrubber scrubber;
    private final ConsistencyCheckRunner checks;
    private final Services services;
    private final ClientFrontend frontend;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean ready;

    private MemberServer(
            ServerConfig config,
            StoreDirectory store,
            boolean snapshotLost,
            Node<Result> node,
            Replica replica,
            HealthService health,
            WatchDispatcher watchDispatcher,
            LeaseRenewalBatcher leaseRenewals,
            AuthTokens tokens,
            AutoCompaction compaction,
            ClusterVersionLog versionLog,
            AttributePublisher publisher,
            StoreScrubber scrubber,
            ConsistencyCheckRunner checks,
            ClientSide clients) {
        this.config = config;
        this.store = store;
        this.snapshotLost = snapshotLost;
        this.node = node;
        this.replica = replica;
        this.monitor =
                new ReadinessMonitor(replica.readiness(), () -> ready, this::followReadiness);
        this.health = health;
        this.watchDispatcher = watchDispatcher;
        this.leaseRenewals = leaseRenewals;
        this.tokens = tokens;
        this.compaction = compaction;
        this.versionLog = versionLog;
        this.publisher = publisher;
        this.scrubber = scrubber;
        this.checks = checks;
        this.services = clients.services();
        this.frontend = clients.frontend();
    }

    private record ClientSide(Services services, ClientFrontend frontend) {}

    /**
     * Starts a member. It accepts client connections on return; {@link #awaitReady} waits until it
     * can serve them.
     */
    public static MemberServer start(ServerConfig config, Stop stop) throws StartupException {
        return start(config, stop, new StoreDirectory(config, null));
    }

    /** Starts a member that owns {@code store}. */
    static MemberServer start(ServerConfig config, Stop stop, StoreDirectory store)
            throws StartupException {
        try {
            return start(config, stop, store, DataDirectory.open(config, store));
        } catch (StartupException | RuntimeException failed) {
            store.close();
            throw failed;
        }
    }

    private static MemberServer start(
            ServerConfig config, Stop stop, StoreDirectory store, DataDirectory data)
            throws StartupException {
        MemoryAccount memory = MemoryAccount.of(MemoryBudget.current());
        MemberAttributes attributes = new MemberAttributes(data.bootstrap().names());
        DurableDatabase database = store.database();
        PeerEndpoints peerEndpoints =
                new PeerEndpoints(data.storage().identity().clusterId(), memory);
        GrpcTransport transport = PeerTransports.create(config, data, peerEndpoints);
        transport.markAddedAt(data.addedAtIndex());
        io.jangada.node.Config nodeConfig = nodeConfig(config, data, attributes);
        WatchDispatcher watchDispatcher =
                new WatchDispatcher(database::store, () -> database.auth().revision(), memory);
        AuthTokens tokens =
                new AuthTokens(database::auth, config.signedTokens(), config.tokenTtl());
        ServerCounters counters = new ServerCounters();
        Manifest snapshot = data.storage().snapshot();
        counters.snapshotLoad().expect(snapshot == null ? 0 : snapshot.bytes());
        ClusterQuota quota =
                new ClusterQuota(
                        data.bootstrap().memberId(),
                        config.quotaBytes(),
                        attributes,
                        database::store,
                        MemberHeap::inMemoryStoreHeapBytes);
        StoreEventLog events = events(quota, data.storage(), database, attributes);
        CorruptAlarmFile alarmFile = new CorruptAlarmFile(config.dataDir());
        ConsistencyChecker checker =
                new ConsistencyChecker(
                        data.bootstrap().memberId(),
                        config.consistencyChecks(),
                        alarmFile.read(),
                        System.nanoTime());
        Semaphore checkerWork = new Semaphore(0);
        ServerStateMachine machine =
                new ServerStateMachine(
                        database,
                        attributes,
                        tokens,
                        counters,
                        checker,
                        checkerWork::release,
                        () -> {
                            MemberHeap.growIfStoreIsLarge(database.store());
                            watchDispatcher.onBatchApplied();
                        },
                        events);
        machine.beforeRestoreIntoMemory(
                () -> MemberHeap.grow("it has received a snapshot of cluster version 1"));
        Timeline timeline = new Timeline(data.bootstrap().memberId(), InstantSource.system());
        machine.setSnapshotListener(timeline);
        machine.readWatchPinFrom(watchDispatcher::pinnedRevision);
        HeartbeatMonitor timed = new HeartbeatMonitor(transport, nodeConfig.core().heartbeat());
        Stop removalMarker = new RemovalMarker(config.dataDir(), data.bootstrap(), stop);
        StartSummary.log(config, data.storage(), quota.ownBytes());
        Node<Result> node =
                node(config, nodeConfig, data, machine, timed, removalMarker, attributes);
        node.addListener(timeline);
        node.setScrubPolicy(
                new ScrubPolicy(config.scrubInterval(), ScrubPolicy.DEFAULT.bytesPerSecond()));
        quota.readMembersFrom(node::members);
        events.readTermFrom(() -> node.status().currentTerm());
        MemberView memberView =
                new MemberView(node::members, attributes, data.bootstrap().addresses());
        peerEndpoints.readMembersFrom(memberView);
        BiPredicate<ServerId, Long> connected = PeerTransports.connectedSince(transport);
        long clusterId = data.storage().identity().clusterId();
        Replica replica =
                replica(
                        config,
                        quota,
                        node,
                        database,
                        memberView,
                        connected,
                        counters,
                        checker,
                        clusterId);
        MemberChangeValidator rules =
                new MemberChangeValidator(
                        memberView,
                        replica.self(),
                        config.strictReconfigCheck(),
                        config.learnersMax(),
                        connected);
        MemberChangeExecutor reconfiguring =
                new MemberChangeExecutor(replica, rules, nodeConfig.requestTimeout());
        HealthService health = new HealthService();
        LeaseRenewalBatcher leaseRenewals = leaseRenewals(config, replica, transport, nodeConfig);
        PeerReports peerReports = new PeerReports(replica, transport::ask, System::nanoTime);
        transport.setRequestHandler(peerReports.answerBefore(leaseRenewals::handlePeerRequest));
        DurationHistogram walWriteLatency = measureWalWrites(node);
        StoreScrubber scrubber = new StoreScrubber(store, config.scrubInterval());
        try {
            ClientSide clients =
                    clientSide(
                            config,
                            memory,
                            replica,
                            reconfiguring,
                            data.bootGuard(),
                            health,
                            watchDispatcher,
                            leaseRenewals,
                            users(config, database, tokens),
                            machine,
                            walWriteLatency,
                            new PeerMetrics(replica.self(), transport, timed),
                            new StoreMetrics(database, scrubber),
                            new ClusterStateReader.Sources(
                                    peerReports,
                                    timeline,
                                    walWriteLatency,
                                    attributes::name,
                                    database::auth));
            MemberServer member =
                    new MemberServer(
                            config,
                            store,
                            data.storage().isLost(),
                            node,
                            replica,
                            health,
                            watchDispatcher,
                            leaseRenewals,
                            tokens,
                            new AutoCompaction(replica, config.compaction()),
                            new ClusterVersionLog(node, attributes, config.maxClusterVersion()),
                            new AttributePublisher(config, replica, attributes, quota),
                            scrubber,
                            new ConsistencyCheckRunner(
                                    checker,
                                    checkerWork,
                                    replica,
                                    store,
                                    alarmFile,
                                    attributes::name,
                                    stop),
                            clients);
            member.checks.start(member::followReadiness);
            member.monitor.start();
            return member;
        } catch (StartupException refused) {
            watchDispatcher.close();
            leaseRenewals.close();
            node.close();
            throw refused;
        }
    }

    private static StoreEventLog events(
            ClusterQuota quota,
            Opening.Recovered storage,
            DurableDatabase database,
            MemberAttributes attributes) {
        return new StoreEventLog(
                database::store,
                attributes,
                storage.identity().memberId(),
                quota::effectiveBytes,
                storage.log().last(),
                storage.hardState().currentTerm());
    }

    private static Services.AuthSettings users(
            ServerConfig config, DurableDatabase database, AuthTokens tokens) {
        return new Services.AuthSettings(
                database::auth,
                tokens,
                config.bcryptCost(),
                config.security().commonNameIsUser(),
                config.security().secure(),
                config.security().statusRequiresLogin(),
                config.userRate());
    }

    private static LeaseRenewalBatcher leaseRenewals(
            ServerConfig config,
            Replica replica,
            GrpcTransport transport,
            io.jangada.node.Config nodeConfig) {
        return new LeaseRenewalBatcher(
                replica,
                transport::ask,
                Duration.ofNanos(nodeConfig.requestTimeout()),
                Duration.ofMillis(config.electionMillis()));
    }

    private static Replica replica(
            ServerConfig config,
            ClusterQuota quota,
            Node<Result> node,
            DurableDatabase database,
            MemberView memberView,
            BiPredicate<ServerId, Long> connected,
            ServerCounters counters,
            ConsistencyChecker checker,
            long clusterId) {
        return new Replica(
                node,
                database::store,
                memberView,
                command -> Commands.encode(command, quota.effectiveBytes()),
                new Replica.ReplicaSettings(
                        quota::effectiveBytes,
                        config.requestBytesMax(),
                        config.readMode(),
                        config.maxClusterVersion(),
                        Duration.ofMillis(config.electionMillis())),
                new TimeoutClassifier(() -> node.members().voters(), connected),
                counters,
                checker,
                clusterId);
    }

    private static io.jangada.node.Config nodeConfig(
            ServerConfig config, DataDirectory data, MemberAttributes attributes) {
        ClusterBootstrap bootstrap = data.bootstrap();
        Settings core = Settings.of(config.heartbeatMillis(), config.electionMillis());
        io.jangada.node.Config defaults =
                io.jangada.node.Config.of(
                        bootstrap.memberId(), bootstrap.initialConfiguration(), core);
        return NodeLimits.fit(defaults, MemoryBudget.current(), data.memberCount())
                .withSnapshots(config.snapshots())
                .withCommandBytesMax(Math.max(config.requestBytesMax(), NODE_COMMAND_BYTES_MIN))
                .withPriority(attributes::priority);
    }

    private static Node<Result> node(
            ServerConfig config,
            io.jangada.node.Config nodeConfig,
            DataDirectory data,
            ServerStateMachine machine,
            Transport transport,
            Stop stop,
            MemberAttributes attributes)
            throws StartupException {
        Opening.Recovered storage = data.storage();
        try {
            return Node.start(
                    nodeConfig,
                    storage,
                    machine,
                    transport,
                    System::nanoTime,
                    stop,
                    attributes::name,
                    VersionSupport.of(Version.JANGADA, config.maxClusterVersion()));
        } catch (UncheckedIOException unbound) {
            throw new StartupException(
                    "cannot listen for peers on " + MemberUrl.join(config.listenPeerUrls()),
                    unbound);
        }
    }

    private static DurationHistogram measureWalWrites(Node<?> node) {
        DurationHistogram latency = DurationHistogram.exponential(0.001, 14);
        node.metrics()
                .addLatencyListener(
                        new LatencyListener() {
                            @Override
                            public void fsynced(long nanos) {
                                latency.record(nanos);
                            }
                        });
        return latency;
    }

    private static StateMemory chargeState(
            MemoryAccount memory, ServerStateMachine machine, Replica replica) {
        StateMemory state = new StateMemory(memory);
        machine.chargeTo(state, replica.sessionStats());
        String warning = state.describeExcess();
        if (warning != null) {
            LOG.log(Level.WARNING, warning);
        }
        return state;
    }

    private static ClientSide clientSide(
            ServerConfig config,
            MemoryAccount memory,
            Replica replica,
            MemberChangeExecutor reconfiguring,
            BootGuard bootGuard,
            HealthService health,
            WatchDispatcher watchDispatcher,
            LeaseRenewalBatcher leaseRenewals,
            Services.AuthSettings users,
            ServerStateMachine machine,
            DurationHistogram walWriteLatency,
            PeerMetrics peers,
            StoreMetrics store,
            ClusterStateReader.Sources consoleSources)
            throws StartupException {
        Limits limits = new Limits(config.quotaBytes(), config.txnOpsMax());
        AdmissionController admission = new AdmissionController(replica::isBusy);
        Services services =
                Services.of(
                        replica,
                        memory,
                        chargeState(memory, machine, replica),
                        machine.compactionProgress(),
                        reconfiguring,
                        bootGuard,
                        limits,
                        health,
                        watchDispatcher,
                        leaseRenewals,
                        users,
                        new ServiceLimits(
                                config.receiveBytesMax(),
                                config.watchProgressInterval(),
                                Duration.ofMillis(config.electionMillis())),
                        new BackupSettings(
                                config.backupFormat(),
                                config.dataDir(),
                                config.dataDir().resolve(DataDirectory.STORE)),
                        config.extensiveMetrics());
        machine.writeBudgets().setFreeBytes(() -> memory.freeBytes(MemoryKind.RESPONSES));
        MemberMetrics metrics =
                new MemberMetrics(
                        replica,
                        admission,
                        walWriteLatency,
                        List.of(
                                replica.counters()::write,
                                watchDispatcher::write,
                                peers::write,
                                store::write,
                                new CertificateMetrics(config.security())::write,
                                new MemoryMetrics(
                                                memory,
                                                () ->
                                                        replica.nodeMetrics().bufferedBytes()
                                                                + peers.queuedBytes())
                                        ::write,
                                services.callCounter()::write));
        return new ClientSide(
                services,
                ClientFrontend.start(
                        config,
                        services,
                        admission,
                        new HealthEndpoints(replica, metrics).routes(),
                        consoleSources));
    }

    /**
     * Waits until this member can serve a linearizable read and has published its name and client
     * URLs. Returns false if the member is closed first.
     */
    public boolean awaitReady() {
        return awaitReady(_ -> {});
    }

    /** Like {@link #awaitReady()}, and passes each "not ready" log line to {@code progress}. */
    public boolean awaitReady(Consumer<String> progress) {
        long lastLogNanos = System.nanoTime();
        while (!closing.get()) {
            if (tryLinearizableRead() && publisher.publish() && replica.readiness().admitsCalls()) {
                publisher.start();
                versionLog.start();
                scrubber.start();
                tokens.markCaughtUp();
                ready = true;
                updateHealth();
                LOG.log(Level.INFO, "ready to serve client requests");
                return true;
            }
            if (System.nanoTime() - lastLogNanos >= NOT_READY_LOG_INTERVAL_NANOS) {
                lastLogNanos = System.nanoTime();
                Readiness state = replica.readiness().current();
                String message =
                        "not ready to serve client requests yet: "
                                + (state.isReady()
                                        ? "its name and client URLs are not published"
                                        : state.reason());
                LOG.log(Level.INFO, message);
                progress.accept(message);
            }
            LockSupport.parkNanos(READY_POLL_NANOS);
        }
        return false;
    }

    private void followReadiness() {
        if (!replica.readiness().admitsCalls()) {
            services.abortCallsThatReadTheStore();
        }
        updateHealth();
    }

    private synchronized void updateHealth() {
        health.setServing(ready && !closing.get() && replica.readiness().admitsCalls());
    }

    private boolean tryLinearizableRead() {
        CompletableFuture<ReadOutcome> read = new CompletableFuture<>();
        replica.read(read::complete);
        return read.join() instanceof ReadOutcome.Ready;
    }

    /** Whether the configuration has a voter besides this member. */
    boolean hasOtherVoters() {

        ServerId self = node.status().self();
        return node.members().voters().stream().anyMatch(voter -> !voter.equals(self));
    }

    /**
     * Whether a peer is replacing this member's lost store, or can be expected to. A leader alone
     * is no such sign while the member asks for a snapshot: it may have lost its store too.
     */
    boolean isAidedByPeer() {
        NodeMetrics metrics = node.metrics();
        return metrics.isRepairSnapshotPromised()
                || (replica.leader() != null && !metrics.awaitsRepairSnapshot());
    }

    /** Says which corrupt store a peer's snapshot must replace; null if the member awaits none. */
    @Nullable String describeAwaitedStore() {
        return snapshotLost ? store.describeSetAside() : null;
    }

    Replica replica() {
        return replica;
    }

    /** Whether a member's release or flag keeps the cluster version from rising above 1. */
    boolean isVersionHeld() {
        return node.memberVersions().values().stream()
                .anyMatch(support -> support.allowed() == ClusterVersion.INITIAL);
    }

    /** The bound addresses of the client URLs, in the order in which they were bound. */
    public List<InetSocketAddress> addresses() {
        return frontend.addresses();
    }

    /** Waits until {@link #close} has finished. */
    public void awaitClosed() throws InterruptedException {
        closed.await();
    }

    /** Transfers leadership if possible, then shuts down gracefully. Idempotent. */
    @Override
    public void close() {
        if (closing.getAndSet(true)) {
            return;
        }
        monitor.close();
        updateHealth();
        transferLeadership();
        watchDispatcher.close();
        leaseRenewals.close();
        compaction.close();
        versionLog.close();
        scrubber.close();
        checks.close();
        publisher.close();
        try (node) {
            frontend.close();
            store.prepareClose();
        } finally {
            store.close();
            LOG.log(Level.INFO, "stopped");
            closed.countDown();
        }
    }

    private void transferLeadership() {
        if (replica.status().role() != Standing.LEADER || node.members().voters().size() == 1) {
            return;
        }
        String message = "transferred leadership before stopping";
        try {
            TransferOutcome outcome =
                    replica.transfer(null).get(2L * config.electionMillis(), TimeUnit.MILLISECONDS);
            if (!(outcome instanceof TransferOutcome.Transferred)) {
                message =
                        "no member could take over leadership; the other members will elect a"
                                + " leader";
            }
        } catch (InterruptedException | ExecutionException | TimeoutException late) {
            message = "the leadership transfer timed out; the other members will elect a leader";
        }
        LOG.log(Level.INFO, message);
    }
}
