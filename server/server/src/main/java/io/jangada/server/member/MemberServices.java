package io.jangada.server.member;

import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.backup.archive.upload.BackupStatus;
import io.jangada.backup.archive.upload.BackupUploader;
import io.jangada.frontend.ClientFrontend;
import io.jangada.frontend.admission.AdmissionController;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.StateMemory;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Authorizer;
import io.jangada.member.MemberLifecycle;
import io.jangada.member.stopcheck.StopCheck;
import io.jangada.node.LatencyListener;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Readiness;
import io.jangada.node.Stop;
import io.jangada.node.server.ServerNode;
import io.jangada.server.audit.AuditLog;
import io.jangada.server.config.ContinuousBackupConfig;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.console.ClusterStateReader;
import io.jangada.server.console.PeerReports;
import io.jangada.server.datadir.ServerDirectory;
import io.jangada.server.etcd.ServiceMethods;
import io.jangada.server.etcd.Services;
import io.jangada.server.etcd.activity.ActivitySampler;
import io.jangada.server.etcd.activity.ActivityService;
import io.jangada.server.etcd.auth.AuthService;
import io.jangada.server.etcd.cluster.ClusterService;
import io.jangada.server.etcd.cluster.MemberChangeExecutor;
import io.jangada.server.etcd.cluster.MemberChangeValidator;
import io.jangada.server.etcd.cluster.ReadmissionService;
import io.jangada.server.etcd.keys.KeysService;
import io.jangada.server.etcd.kv.KvService;
import io.jangada.server.etcd.lease.LeaseRenewalBatcher;
import io.jangada.server.etcd.lease.LeaseService;
import io.jangada.server.etcd.lock.ElectionService;
import io.jangada.server.etcd.lock.EtcdLockService;
import io.jangada.server.etcd.maintenance.BackupNowService;
import io.jangada.server.etcd.maintenance.HealthService;
import io.jangada.server.etcd.maintenance.MaintenanceService;
import io.jangada.server.etcd.maintenance.RevisionTimes;
import io.jangada.server.etcd.maintenance.StopAdvisor;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ServiceLimits;
import io.jangada.server.etcd.session.SessionService;
import io.jangada.server.etcd.standby.StandbyPeerCalls;
import io.jangada.server.etcd.standby.StandbyService;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServerStateMachine;
import io.jangada.server.etcd.watch.WatchService;
import io.jangada.server.metrics.DurationHistogram;
import io.jangada.server.monitor.BackupMetrics;
import io.jangada.server.monitor.CanStopEndpoint;
import io.jangada.server.monitor.CertificateMetrics;
import io.jangada.server.monitor.HealthEndpoints;
import io.jangada.server.monitor.MemberMetrics;
import io.jangada.server.monitor.MemoryMetrics;
import io.jangada.server.monitor.PeerMetrics;
import io.jangada.server.monitor.StoreMetrics;
import io.jangada.server.tracing.Tracing;
import io.jangada.standby.etcd.EtcdSource;
import io.jangada.tls.Tls;
import io.jangada.transport.peer.PeerRpcHandler;
import io.jangada.transport.peer.PeerTransport;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** etcd's services on a running node, with the frontend that offers them to clients. */
final class MemberServices implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MemberServer.class.getName());
    private static final long READY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long NOT_READY_LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Must not contain the ready line. */
    private static final String NOT_READY = "not ready to serve clients yet: ";

    private final MemberState state;
    private final Replica replica;
    private final HealthService health = new HealthService();
    private final Housekeeping housekeeping;
    private final LeaseRenewalBatcher leaseRenewals;
    private final Services services;
    private final ClientFrontend frontend;
    private final @Nullable ContinuousBackup backup;
    private final @Nullable AuditLog audit;
    private final @Nullable Tracing tracing;
    private volatile boolean ready;
    private volatile boolean stopping;
    private boolean isAnnounced; // Guarded by this.

    /** Starts the services, which accept client connections on return. */
    MemberServices(
            ServerConfig config,
            MemberLifecycle<?> lifecycle,
            MemberState state,
            Replica replica,
            Duration timeout,
            BooleanSupplier mayFork,
            Stop stop)
            throws StartupException {
        this.state = state;
        this.replica = replica;
        EtcdSource source = StandbyParts.openSource(config, state);
        audit = config.audit() == null ? null : AuditLog.open(config.audit(), state.memory);
        if (audit != null) {
            state.removed.connect(audit::abort);
        }
        PeerTransport transport = lifecycle.transport();
        StandbyPeerCalls standbyPeers = new StandbyPeerCalls(replica, transport, source);
        housekeeping =
                new Housekeeping(config, state, standbyPeers, mayFork, stop, this::followReadiness);
        leaseRenewals =
                new LeaseRenewalBatcher(
                        replica,
                        housekeeping.leases(),
                        state.clock,
                        transport::askInline,
                        timeout,
                        Duration.ofMillis(config.electionMillis()));
        PeerReports peerReports =
                new PeerReports(replica, transport::ask, state.clock::now, this::backupStatus);
        StopCheck stopCheck =
                new StopCheck(replica.node(), lifecycle, () -> replica.serving().readiness());
        // A batch of lease queries begins with whether the first one renews.
        PeerRpcHandler.Inline leaseQueries = leaseRenewals::handlePeerRequest;
        transport.serve(0, leaseQueries);
        transport.serve(1, leaseQueries);
        transport.serve(PeerReports.REQUEST.at(0), peerReports::sendReport);
        LostEntriesRpc.serve(transport, replica.historyAlarms());
        LineageRpc.serve(transport, state.spool);
        standbyPeers.servePeers();
        stopCheck.servePeers();
        tracing = config.tracing() == null ? null : new Tracing(config.tracing());
        services = services(config, lifecycle, timeout, stopCheck, standbyPeers);
        ContinuousBackupConfig target = config.continuousBackup();
        backup =
                target == null
                        ? null
                        : new ContinuousBackup(
                                target, config.dataDir(), lifecycle, state, replica, () -> ready);
        DurationHistogram walWriteLatency = measureWalWrites(replica.node());
        AdmissionController admission = new AdmissionController(replica.tracker()::isOverloaded);
        state.machine.readLingerFrom(admission::lingerNanos);
        PeerMetrics peers = new PeerMetrics(replica.self(), transport);
        MemberMetrics metrics = metrics(config, source, admission, walWriteLatency, peers);
        Tls clientTls = config.security().clients();
        CanStopEndpoint canStop =
                new CanStopEndpoint(
                        new StopAdvisor(stopCheck, services.executor()),
                        services.checks()::admitToStatus,
                        clientTls != null
                                && clientTls.mutual()
                                && config.listenClientUrls().stream().allMatch(MemberUrl::isTls));
        try {
            frontend =
                    ClientRoutes.start(
                            config,
                            services,
                            admission,
                            new HealthEndpoints(replica, metrics, canStop).routes(),
                            new ClusterStateReader.Sources(
                                    peerReports,
                                    state.timeline,
                                    walWriteLatency,
                                    state.tokens.sessions(),
                                    lifecycle::refusedPeers));
        } catch (StartupException refused) {
            stopBackgroundWork();
            closeOptionalParts();
            throw refused;
        }
        housekeeping.onListening(
                new ReadinessMonitor(
                        replica.tracker(), () -> ready && !stopping, this::followReadiness),
                new HistoryAlarmMonitor(replica, transport, state.clock),
                admission);
    }

    private Services services(
            ServerConfig config,
            MemberLifecycle<?> lifecycle,
            Duration timeout,
            StopCheck stopCheck,
            StandbyPeerCalls standbyPeers) {
        MemoryAccount memory = state.memory;
        ServerStateMachine machine = state.machine;
        Supplier<AuthStore> auth = state.store.database()::auth;
        RequestExecutor executor =
                new RequestExecutor(
                        replica,
                        config.txnOpsMax(),
                        new Authorizer(auth),
                        state.budget,
                        memory,
                        chargeState(memory, machine, replica));

        MemberChangeValidator rules =
                new MemberChangeValidator(
                        replica.memberView(),
                        replica.self(),
                        config.strictReconfigCheck(),
                        config.learnersMax(),
                        lifecycle::isConnectedSince);
        var changes = new MemberChangeExecutor(replica, rules, lifecycle.environment(), timeout);
        ClusterService cluster = new ClusterService(executor, changes);
        ServiceLimits limits =
                new ServiceLimits(config.receiveBytesMax(), config.watchProgressInterval());
        Path storeDir = ServerDirectory.storeOf(config.dataDir());
        ActivitySampler activity = new ActivitySampler(memory, state.clock::now);
        List<ServiceMethod> all =
                new ArrayList<>(new KvService(executor, machine.compactionProgress()).methods());
        all.addAll(new AuthService(executor, auth, state.tokens, config.bcryptCost()).methods());
        Stream.of(
                        new MaintenanceService(
                                executor,
                                new StopAdvisor(stopCheck, executor),
                                config.backupFormat(),
                                storeDir),
                        cluster,
                        new ReadmissionService(executor, cluster),
                        new BackupNowService(executor, this::backupUploader),
                        housekeeping.sampleRevisions(new RevisionTimes(executor)),
                        new WatchService(executor, state.watches, limits, activity),
                        new LeaseService(executor, leaseRenewals),
                        new EtcdLockService(executor, state.watches, state.claims),
                        new ElectionService(executor, state.watches, state.claims),
                        new SessionService(executor),
                        new KeysService(executor),
                        new ActivityService(activity, executor::header, memory.advice()),
                        new StandbyService(executor, standbyPeers),
                        health)
                .forEach(service -> all.addAll(ServiceMethods.of(service)));
        return new Services(
                config,
                executor,
                state.tokens,
                activity,
                audit,
                all,
                tracing == null ? null : tracing.tracer());
    }

    private MemberMetrics metrics(
            ServerConfig config,
            EtcdSource source,
            AdmissionController admission,
            DurationHistogram walWriteLatency,
            PeerMetrics peers) {
        StoreMetrics store =
                new StoreMetrics(state.store.database(), housekeeping.scrubber(), config.dataDir());
        return new MemberMetrics(
                replica,
                admission,
                walWriteLatency,
                store,
                List.of(
                        replica.counters()::write,
                        state.watches::write,
                        peers::write,
                        new CertificateMetrics(config.security(), source)::write,
                        new MemoryMetrics(
                                        state.budget,
                                        state.memory,
                                        () ->
                                                replica.node().metrics().bufferedBytes()
                                                        + peers.queuedBytes())
                                ::write,
                        new BackupMetrics(this::backupStatus)::write,
                        services::writeMetrics));
    }

    private @Nullable BackupUploader backupUploader() {
        return backup == null ? null : backup.uploader();
    }

    private @Nullable BackupStatus backupStatus() {
        return backup == null ? null : backup.uploader().status();
    }

    private static DurationHistogram measureWalWrites(ServerNode<?> node) {
        DurationHistogram latency = DurationHistogram.exponential(0.001, 14);
        node.addLatencyListener(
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
        machine.chargeTo(state, replica.node().sessionStats());
        String warning = state.describeExcess();
        if (warning != null) {
            LOG.log(Level.WARNING, warning);
        }
        return state;
    }

    /** See {@link MemberServer#awaitReady(Consumer)}. */
    boolean awaitReady(Consumer<String> progress) {
        long lastLogNanos = System.nanoTime();
        while (!stopping) {
            if (tryLinearizableRead()
                    && housekeeping.publishAttributes()
                    && replica.serving().isReadable()
                    && housekeeping.resetRootPassword()) {
                housekeeping.onCaughtUp();
                state.tokens.markCaughtUp();
                ready = true;
                String missing = replica.standby().missingCopy();
                if (missing != null) {
                    LOG.log(Level.INFO, NOT_READY + missing);
                }
                updateHealth();
                return true;
            }
            if (System.nanoTime() - lastLogNanos >= NOT_READY_LOG_INTERVAL_NANOS) {
                lastLogNanos = System.nanoTime();
                Readiness readiness = replica.serving().readiness();
                String message =
                        NOT_READY
                                + (readiness.isReady()
                                        ? "its name and client URLs are not published"
                                        : readiness.reason());
                LOG.log(Level.INFO, message);
                progress.accept(message);
            }
            LockSupport.parkNanos(READY_POLL_NANOS);
        }
        return false;
    }

    private void followReadiness() {
        if (replica.serving().cannotServe() || replica.isStandby()) {
            services.checks().reviewOpenCalls();
        }
        updateHealth();
    }

    /** Also logs etcd's ready line, which tools wait for, once the member serves keys. */
    private synchronized void updateHealth() {
        health.setServing(ready && !stopping && replica.health().takesTraffic());
        if (ready && !isAnnounced && replica.standby().missingCopy() == null) {
            isAnnounced = true;
            LOG.log(Level.INFO, "ready to serve client requests");
        }
    }

    private boolean tryLinearizableRead() {
        CompletableFuture<ReadOutcome> read = new CompletableFuture<>();
        replica.read(read::complete);
        return read.join() instanceof ReadOutcome.Ready;
    }

    long startedReads() {
        return services.callCounter().startedCalls(KVGrpc.getRangeMethod());
    }

    List<InetSocketAddress> addresses() {
        return frontend.addresses();
    }

    /** Tells health checks that the member is stopping. Calls are served until {@link #close}. */
    void announceStop() {
        stopping = true;
        updateHealth();
    }

    private void stopBackgroundWork() {
        state.watches.close();
        leaseRenewals.close();
        housekeeping.close();
    }

    @Override
    public void close() {
        stopBackgroundWork();
        frontend.close();
        closeOptionalParts();
    }

    /** These outlive the frontend, so that they get the last calls. */
    private void closeOptionalParts() {
        if (audit != null) {
            audit.close();
        }
        if (backup != null) {
            backup.close();
        }
        if (tracing != null) {
            tracing.close();
        }
    }
}
