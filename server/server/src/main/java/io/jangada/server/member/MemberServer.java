package io.jangada.server.member;

import io.jangada.backup.archive.spool.ChangeSpool;
import io.jangada.frontend.crypto.NativeCryptoProvider;
import io.jangada.frontend.http.FileDescriptorBudget;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.frontend.tls.SslHandlerFactory;
import io.jangada.kv.Result;
import io.jangada.member.ClusterRecord;
import io.jangada.member.MemberLifecycle;
import io.jangada.node.Config;
import io.jangada.node.NodeMetrics;
import io.jangada.node.Reason;
import io.jangada.node.SaveSnapshotOutcome;
import io.jangada.node.Stop;
import io.jangada.node.VersionSupport;
import io.jangada.node.server.ServerNode;
import io.jangada.node.storage.ScrubPolicy;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Status;
import io.jangada.server.config.MemberCertificateRule;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ForkRequests;
import io.jangada.server.datadir.PeerPortCheck;
import io.jangada.server.datadir.RemovalMarker;
import io.jangada.server.datadir.ServerBootstrap;
import io.jangada.server.datadir.ServerEnvironment;
import io.jangada.server.datadir.StoreDirectory;
import io.jangada.server.datadir.VolatileDirectory;
import io.jangada.server.etcd.state.MemberAttributes;
import io.jangada.server.etcd.state.MemberView;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.server.peer.PeerEndpoints;
import io.jangada.server.peer.ServerSockets;
import io.jangada.transport.Address;
import io.jangada.transport.TransportLimits;
import io.jangada.transport.peer.PeerTransport;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs etcd's services on a {@link MemberLifecycle}. It opens the host first, then starts the Raft
 * node on it, then the client frontend. It stops them in reverse order, after transferring
 * leadership.
 */
public final class MemberServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MemberServer.class.getName());

    /** The member's own commands are not requests, so a low request limit must not reject them. */
    private static final int NODE_COMMAND_BYTES_MIN = 4 << 20;

    /** Replaying fewer entries at the next start is cheaper than writing a checkpoint. */
    static final int CHECKPOINT_ENTRIES_MIN = 5_000;

    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofSeconds(2);

    private final MemberLifecycle<?> lifecycle;
    private final StoreDirectory store;
    private final boolean snapshotLost;
    private final ServerNode<Result> node;
    private final Replica replica;
    private final MemberServices services;
    private final @Nullable ChangeSpool spool;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);

    private MemberServer(
            ServerConfig config,
            MemoryBudget budget,
            Stop stop,
            StoreDirectory store,
            MemberLifecycle<?> lifecycle)
            throws StartupException {
        this.lifecycle = lifecycle;
        this.store = store;
        this.snapshotLost = lifecycle.storage().isLost();
        boolean expectsCalls =
                ForkRequests.leavesMembersBehind(lifecycle.record(), config, lifecycle.storage());
        MemoryAccount memory = MemoryAccount.of(budget, config.receiveBytesMax());
        MemberAttributes attributes = new MemberAttributes(lifecycle.record().names());
        PeerEndpoints peerEndpoints =
                new PeerEndpoints(lifecycle.storage().identity().clusterId(), memory);
        peerEndpoints.guardWith(ClientRoutes.browserGuard(config, false));
        PeerTransport transport = connect(config, budget, lifecycle, peerEndpoints);

        Config nodeConfig = nodeConfig(config, budget, lifecycle, attributes);
        MemberState state =
                new MemberState(
                        config,
                        store,
                        budget,
                        memory,
                        attributes,
                        lifecycle.storage(),
                        lifecycle.environment().clock());
        spool = state.spool;
        transport.setHeartbeatInterval(nodeConfig.core().heartbeat());
        Stop removalMarker =
                new RemovalMarker(config.dataDir(), lifecycle.record(), state.removed::fire, stop);
        StartSummary.log(config, budget, lifecycle.storage());
        VersionSupport versions =
                VersionSupport.of(ReportedVersions.JANGADA, config.maxClusterVersion());
        try {
            node =
                    lifecycle.start(
                            nodeConfig,
                            state.machine,
                            transport,
                            removalMarker,
                            attributes::name,
                            versions);
        } catch (UncheckedIOException unbound) {
            throw new StartupException(
                    "cannot listen for peers on " + MemberUrl.join(config.listenPeerUrls()),
                    unbound);
        }
        node.setScrubPolicy(
                new ScrubPolicy(config.scrubInterval(), ScrubPolicy.DEFAULT.bytesPerSecond()));
        MemberView memberView =
                new MemberView(node::members, attributes, lifecycle.record().addresses());
        peerEndpoints.readClusterFrom(memberView);
        replica =
                state.attach(
                        config, node, memberView, lifecycle, ForkRequests.of(lifecycle.record()));
        Duration timeout = Duration.ofNanos(nodeConfig.requestTimeout());
        BooleanSupplier mayFork = lifecycle.newForkGate(expectsCalls);
        services = new MemberServices(config, lifecycle, state, replica, timeout, mayFork, stop);
    }

    /**
     * Starts a member in {@code environment} that keeps within {@code budget}. It accepts client
     * connections on return; {@link #awaitReady} waits until it can serve them.
     */
    public static MemberServer start(
            ServerConfig config, MemoryBudget budget, ServerEnvironment environment, Stop stop)
            throws StartupException {
        return start(config, budget, environment, stop, new StoreDirectory(config, budget, null));
    }

    /** Starts a member that owns {@code store}. */
    static MemberServer start(
            ServerConfig config,
            MemoryBudget budget,
            ServerEnvironment environment,
            Stop stop,
            StoreDirectory store)
            throws StartupException {
        try {
            String defect = NativeCryptoProvider.findSettingDefect();
            if (defect != null) {
                throw new StartupException(defect);
            }
            PeerPortCheck.check(config);
            MemberLifecycle<?> lifecycle = ServerBootstrap.open(config, budget, store, environment);
            return startOn(lifecycle, config, budget, stop, store);
        } catch (StartupException | RuntimeException failed) {
            store.close();
            throw failed;
        }
    }

    /** Like {@link #start}, for a member that writes no file and is never started again. */
    public static MemberServer startVolatile(
            ServerConfig config, MemoryBudget budget, ServerEnvironment environment, Stop stop)
            throws StartupException {
        StoreDirectory store = StoreDirectory.inMemory(config, budget);
        MemberLifecycle<?> lifecycle = new VolatileDirectory(config, store, environment).open();
        return startOn(lifecycle, config, budget, stop, store);
    }

    private static MemberServer startOn(
            MemberLifecycle<?> lifecycle,
            ServerConfig config,
            MemoryBudget budget,
            Stop stop,
            StoreDirectory store)
            throws StartupException {
        try {
            return new MemberServer(config, budget, stop, store, lifecycle);
        } catch (StartupException | RuntimeException failed) {
            try (lifecycle) {
                throw failed;
            }
        }
    }

    private static PeerTransport connect(
            ServerConfig config,
            MemoryBudget budget,
            MemberLifecycle<?> lifecycle,
            PeerEndpoints endpoints)
            throws StartupException {
        SslHandlerFactory.ignoreServerNames();
        List<Address> listen = new ArrayList<>();
        for (MemberUrl url : config.listenPeerUrls()) {
            listen.add(url.prepareToListen("listen-peer-urls"));
        }
        TransportLimits limits =
                NodeLimits.fit(TransportLimits.DEFAULT, budget)
                        .withConnections(FileDescriptorBudget.peerConnectionsMax());
        String initialCluster = lifecycle.storage().identity().initialCluster();
        PeerTransport transport =
                lifecycle.connect(
                        listen, initialCluster, limits, () -> ServerSockets.serving(endpoints));
        MemberCertificateRule rule = config.security().memberRule();
        if (rule != null) {
            rule.readHostsFrom(transport::memberHosts);
        }
        return transport;
    }

    private static Config nodeConfig(
            ServerConfig config,
            MemoryBudget budget,
            MemberLifecycle<?> lifecycle,
            MemberAttributes attributes) {
        ClusterRecord bootstrap = lifecycle.record();
        Settings core = Settings.of(config.heartbeatMillis(), config.electionMillis());
        Config defaults = Config.of(bootstrap.memberId(), bootstrap.initialConfiguration(), core);
        return NodeLimits.fit(defaults, budget, lifecycle.memberCount())
                .withSnapshots(config.snapshots())
                .withCommandBytesMax(Math.max(config.requestBytesMax(), NODE_COMMAND_BYTES_MIN))
                .withPriority(attributes::priority);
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
        return services.awaitReady(progress);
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

    /** Returns a count that each applied entry and each read of a client raises. Any thread. */
    public long operations() {
        return node.status().lastApplied() + services.startedReads();
    }

    public Replica replica() {
        return replica;
    }

    /** The bound addresses of the client URLs, in the order in which they were bound. */
    public List<InetSocketAddress> addresses() {
        return services.addresses();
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
        services.announceStop();
        transferLeadership();
        try (lifecycle) {
            services.close();
            writeCheckpoint();
            store.prepareClose();
        } finally {
            if (spool != null) {
                spool.close();
            }
            store.close();
            LOG.log(Level.INFO, "stopped");
            closed.countDown();
        }
    }

    private void transferLeadership() {
        String election = "; the other members will elect a leader";
        switch (lifecycle.handOver()) {
            case NOT_NEEDED -> {}
            case TRANSFERRED -> LOG.log(Level.INFO, "transferred leadership before stopping");
            case FAILED -> LOG.log(Level.INFO, "no member could take over leadership" + election);
            case TIMED_OUT, INTERRUPTED ->
                    LOG.log(Level.INFO, "the leadership transfer timed out" + election);
        }
    }

    /** Spares the next start the replay of the log since the last checkpoint, if that is quick. */
    private void writeCheckpoint() {
        Status status = node.status();
        if (status.lastApplied() - status.snapshotIndex() >= CHECKPOINT_ENTRIES_MIN
                && !node.isDiskFull()
                && replica.serving().isReadable()) {
            // The node's own timeout needs a driver that is not stuck.
            SaveSnapshotOutcome outcome =
                    node.saveSnapshot(CHECKPOINT_TIMEOUT)
                            .completeOnTimeout(
                                    new SaveSnapshotOutcome.Refused(Reason.TIMED_OUT),
                                    CHECKPOINT_TIMEOUT.toNanos(),
                                    TimeUnit.NANOSECONDS)
                            .join();
            if (outcome instanceof SaveSnapshotOutcome.Refused(Reason why)) {
                LOG.log(
                        Level.INFO,
                        "stopping without a new checkpoint ("
                                + why
                                + "); the next start replays the log");
            }
        }
    }
}
