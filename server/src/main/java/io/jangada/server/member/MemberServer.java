package io.jangada.server.member;

import io.jangada.kv.Result;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Node;
import io.jangada.node.NodeMetrics;
import io.jangada.node.Stop;
import io.jangada.node.TransferOutcome;
import io.jangada.node.Transport;
import io.jangada.node.VersionSupport;
import io.jangada.node.storage.Opening;
import io.jangada.node.storage.ScrubPolicy;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Standing;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ClusterBootstrap;
import io.jangada.server.datadir.DataDirectory;
import io.jangada.server.datadir.RemovalMarker;
import io.jangada.server.datadir.StoreDirectory;
import io.jangada.server.etcd.cluster.MemberChangeExecutor;
import io.jangada.server.etcd.cluster.MemberChangeValidator;
import io.jangada.server.etcd.state.MemberAttributes;
import io.jangada.server.etcd.state.MemberView;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServerStateMachine;
import io.jangada.server.etcd.state.Version;
import io.jangada.server.memory.MemoryAccount;
import io.jangada.server.memory.MemoryBudget;
import io.jangada.server.monitor.HeartbeatMonitor;
import io.jangada.server.monitor.PeerMetrics;
import io.jangada.server.peer.PeerEndpoints;
import io.jangada.transport.GrpcTransport;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Wires and runs one member. It starts the data directory first, then the Raft node with its peer
 * transport, then the client frontend. It stops them in reverse order, after transferring
 * leadership.
 */
public final class MemberServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MemberServer.class.getName());

    /** The member's own commands are not requests, so a low request limit must not reject them. */
    private static final int NODE_COMMAND_BYTES_MIN = 4 << 20;

    private final ServerConfig config;
    private final StoreDirectory store;
    private final boolean snapshotLost;
    private final Node<Result> node;
    private final Replica replica;
    private final MemberServices services;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);

    private MemberServer(
            ServerConfig config,
            StoreDirectory store,
            boolean snapshotLost,
            Node<Result> node,
            Replica replica,
            MemberServices services) {
        this.config = config;
        this.store = store;
        this.snapshotLost = snapshotLost;
        this.node = node;
        this.replica = replica;
        this.services = services;
    }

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
        PeerEndpoints peerEndpoints =
                new PeerEndpoints(data.storage().identity().clusterId(), memory);
        GrpcTransport transport = PeerTransports.create(config, data, peerEndpoints);
        transport.markAddedAt(data.addedAtIndex());
        io.jangada.node.Config nodeConfig = nodeConfig(config, data, attributes);
        MemberState state =
                MemberState.create(
                        config, store, memory, attributes, data.storage(), System::nanoTime);
        HeartbeatMonitor timed = new HeartbeatMonitor(transport, nodeConfig.core().heartbeat());
        Stop removalMarker = new RemovalMarker(config.dataDir(), data.bootstrap(), stop);
        StartSummary.log(config, data.storage(), state.quota().ownBytes());
        Node<Result> node =
                node(config, nodeConfig, data, state.machine(), timed, removalMarker, attributes);
        node.setScrubPolicy(
                new ScrubPolicy(config.scrubInterval(), ScrubPolicy.DEFAULT.bytesPerSecond()));
        MemberView memberView =
                new MemberView(node::members, attributes, data.bootstrap().addresses());
        peerEndpoints.readMembersFrom(memberView);
        BiPredicate<ServerId, Long> connected = PeerTransports.connectedSince(transport);
        Replica replica = state.attach(config, node, memberView, connected);
        MemberChangeValidator rules =
                new MemberChangeValidator(
                        memberView,
                        replica.self(),
                        config.strictReconfigCheck(),
                        config.learnersMax(),
                        connected);
        MemberChangeExecutor reconfiguring =
                new MemberChangeExecutor(replica, rules, nodeConfig.requestTimeout());
        MemberServices.RaftSide raft =
                new MemberServices.RaftSide(
                        node,
                        Duration.ofNanos(nodeConfig.requestTimeout()),
                        transport,
                        new PeerMetrics(replica.self(), transport, timed),
                        reconfiguring,
                        data.bootGuard());
        try {
            MemberServices services = new MemberServices(config, state, replica, raft, stop);
            return new MemberServer(
                    config, store, data.storage().isLost(), node, replica, services);
        } catch (StartupException refused) {
            node.close();
            throw refused;
        }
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
        try (node) {
            services.close();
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
