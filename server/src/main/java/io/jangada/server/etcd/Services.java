package io.jangada.server.etcd;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.jangada.kv.Limits;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Guard;
import io.jangada.node.boot.BootGuard;
import io.jangada.server.etcd.auth.AuthService;
import io.jangada.server.etcd.cluster.ClusterService;
import io.jangada.server.etcd.cluster.MemberChangeExecutor;
import io.jangada.server.etcd.cluster.ReadmissionService;
import io.jangada.server.etcd.kv.KvService;
import io.jangada.server.etcd.kv.NestedTxnParser;
import io.jangada.server.etcd.lease.LeaseRenewalBatcher;
import io.jangada.server.etcd.lease.LeaseService;
import io.jangada.server.etcd.lock.ElectionService;
import io.jangada.server.etcd.lock.LockClaims;
import io.jangada.server.etcd.lock.LockService;
import io.jangada.server.etcd.maintenance.BackupSettings;
import io.jangada.server.etcd.maintenance.HealthService;
import io.jangada.server.etcd.maintenance.MaintenanceService;
import io.jangada.server.etcd.maintenance.ReflectionService;
import io.jangada.server.etcd.rpc.AdminBarrier;
import io.jangada.server.etcd.rpc.AuthenticationInterceptor;
import io.jangada.server.etcd.rpc.DeadlineInterceptor;
import io.jangada.server.etcd.rpc.LearnerGate;
import io.jangada.server.etcd.rpc.ReadinessGate;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.RequireLeaderGate;
import io.jangada.server.etcd.rpc.RootGate;
import io.jangada.server.etcd.rpc.ServiceLimits;
import io.jangada.server.etcd.rpc.SessionInterceptor;
import io.jangada.server.etcd.rpc.StatusLoginGate;
import io.jangada.server.etcd.rpc.StreamBackpressure;
import io.jangada.server.etcd.rpc.UserRateLimiter;
import io.jangada.server.etcd.session.SessionService;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.CompactionProgress;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.watch.WatchDispatcher;
import io.jangada.server.etcd.watch.WatchService;
import io.jangada.server.memory.MemoryAccount;
import io.jangada.server.memory.MemoryBudget;
import io.jangada.server.memory.StateMemory;
import io.jangada.server.metrics.GrpcMetricsInterceptor;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Assembles a member's gRPC services and their interceptors. */
public final class Services {
    /**
     * The settings for authentication and authorization.
     *
     * @param auth supplies the current users and roles
     * @param bcryptCost the cost factor for hashing passwords
     * @param certificates whether the common name of a client's certificate is its user name
     * @param strict whether only root may make calls until authentication is enabled
     * @param statusRequiresLogin whether only users get the status, the member list and the alarms
     * @param rate the rate limit per user on this member
     */
    public record AuthSettings(
            Supplier<AuthStore> auth,
            AuthTokens tokens,
            int bcryptCost,
            boolean certificates,
            boolean strict,
            boolean statusRequiresLogin,
            UserRateLimiter.Rate rate) {}

    private final List<ServerServiceDefinition> definitions;
    private final GrpcMetricsInterceptor callCounter;
    private final List<ServerInterceptor> interceptors;
    private final RequestExecutor executor;
    private final Guard guard;
    private final ReadinessGate readinessGate;

    private Services(
            List<ServerServiceDefinition> definitions,
            GrpcMetricsInterceptor callCounter,
            List<ServerInterceptor> interceptors,
            RequestExecutor executor,
            Guard guard,
            ReadinessGate readinessGate) {
        this.readinessGate = readinessGate;
        this.interceptors = interceptors;
        this.executor = executor;
        this.guard = guard;
        this.definitions = definitions;
        this.callCounter = callCounter;
    }

    /**
     * Creates the services for {@code replica}.
     *
     * @param timed whether to record call durations in the metrics
     */
    public static Services of(
            Replica replica,
            MemoryBudget budget,
            MemoryAccount memory,
            StateMemory state,
            CompactionProgress compactions,
            MemberChangeExecutor reconfiguring,
            BootGuard bootGuard,
            Limits limits,
            HealthService health,
            WatchDispatcher watching,
            LeaseRenewalBatcher leasing,
            AuthSettings users,
            ServiceLimits bounds,
            BackupSettings backups,
            boolean timed) {
        Guard guard = new Guard(users.auth());
        RequestExecutor calls = new RequestExecutor(replica, limits, guard, budget, memory, state);

        LockClaims claims = new LockClaims(replica);
        ClusterService cluster = new ClusterService(calls, reconfiguring);
        List<BindableService> built =
                List.of(
                        new KvService(calls, guard, compactions),
                        new MaintenanceService(calls, guard, backups).withBackupFormats(),
                        cluster,
                        new ReadmissionService(calls, cluster, bootGuard),
                        new WatchService(calls, watching, bounds, guard),
                        new LeaseService(calls, leasing, guard),
                        new LockService(calls, watching, claims),
                        new ElectionService(calls, watching, claims, guard),
                        new AuthService(calls, users.auth(), users.tokens(), users.bcryptCost()),
                        new SessionService(calls),
                        health);
        List<ServerServiceDefinition> bound =
                new ArrayList<>(built.stream().map(BindableService::bindService).toList());
        bound.addAll(ReflectionService.of(bound));
        GrpcMetricsInterceptor counter =
                new GrpcMetricsInterceptor(
                        bound.stream()
                                .flatMap(service -> service.getMethods().stream())
                                .map(ServerMethodDefinition::getMethodDescriptor)
                                .toList(),
                        timed);
        ReadinessGate readinessGate = new ReadinessGate(replica);
        List<ServerInterceptor> gates = interceptors(calls, users, bounds, readinessGate, counter);
        return new Services(
                bound.stream()
                        .map(service -> ServerInterceptors.intercept(service, gates))
                        .toList(),
                counter,
                gates,
                calls,
                guard,
                readinessGate);
    }

    /** Returns the interceptors. A call passes through them from the last to the first. */
    private static List<ServerInterceptor> interceptors(
            RequestExecutor calls,
            AuthSettings users,
            ServiceLimits bounds,
            ReadinessGate readinessGate,
            GrpcMetricsInterceptor counter) {
        Replica replica = calls.replica();
        return List.of(
                new StreamBackpressure(),
                new RootGate(users.auth(), users.strict(), replica::hasCaughtUp),
                new StatusLoginGate(
                        users.auth(), users.statusRequiresLogin(), replica::hasCaughtUp),
                new UserRateLimiter(users.auth(), users.rate(), System::nanoTime),
                new AuthenticationInterceptor(
                        users.auth(),
                        users.tokens(),
                        users.certificates(),
                        users.statusRequiresLogin(),
                        replica::read,
                        replica::isDiskFull),
                new AdminBarrier(replica),
                new LearnerGate(calls),
                new RequireLeaderGate(replica, bounds.electionTimeout()),
                // Earlier, because clients end a watch for good when they hear "no leader".
                readinessGate,
                new SessionInterceptor(),
                new DeadlineInterceptor(),
                counter);
    }

    /** Returns the metrics of all calls. */
    public GrpcMetricsInterceptor callCounter() {
        return callCounter;
    }

    /** See {@link ReadinessGate#abortOpenCalls}. */
    public void abortCallsThatReadTheStore() {
        readinessGate.abortOpenCalls();
    }

    public MemoryAccount memory() {
        return executor.memory();
    }

    public RequestExecutor executor() {
        return executor;
    }

    public Guard guard() {
        return guard;
    }

    /**
     * Returns {@code method} behind the interceptors of the services. They treat it as the method
     * of the same name, which must exist.
     */
    public ServerMethodDefinition<?, ?> intercept(ServerMethodDefinition<?, ?> method) {
        String service = Objects.requireNonNull(method.getMethodDescriptor().getServiceName());
        ServerServiceDefinition alone =
                ServerServiceDefinition.builder(service).addMethod(method).build();
        return ServerInterceptors.intercept(alone, interceptors).getMethods().iterator().next();
    }

    /** Returns the services for the JSON gateway, which parses requests itself. */
    public List<ServerServiceDefinition> forJson() {
        return definitions;
    }

    public List<ServerServiceDefinition> forGrpc() {
        return definitions.stream().map(NestedTxnParser::install).toList();
    }
}
