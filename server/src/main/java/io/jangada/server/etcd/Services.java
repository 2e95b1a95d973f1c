package io.jangada.server.etcd;

import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.jangada.kv.auth.AuthStore;
import io.jangada.server.audit.AuditInterceptor;
import io.jangada.server.audit.AuditLog;
import io.jangada.server.config.SecurityConfig;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.etcd.activity.ActivityInterceptor;
import io.jangada.server.etcd.activity.ActivitySampler;
import io.jangada.server.etcd.maintenance.ReflectionService;
import io.jangada.server.etcd.rpc.AdminBarrier;
import io.jangada.server.etcd.rpc.AuthenticationInterceptor;
import io.jangada.server.etcd.rpc.DeadlineInterceptor;
import io.jangada.server.etcd.rpc.LearnerGate;
import io.jangada.server.etcd.rpc.ReadinessGate;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.RequireLeaderGate;
import io.jangada.server.etcd.rpc.RootGate;
import io.jangada.server.etcd.rpc.SessionInterceptor;
import io.jangada.server.etcd.rpc.StatusLoginGate;
import io.jangada.server.etcd.rpc.StreamBackpressure;
import io.jangada.server.etcd.rpc.ThrownStatusInterceptor;
import io.jangada.server.etcd.rpc.UserRateLimiter;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.metrics.GrpcMetricsInterceptor;
import io.jangada.server.metrics.PrometheusWriter;
import io.jangada.server.slowlog.SlowRequestLog;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** A member's gRPC services behind their interceptors. */
public final class Services {

    private final List<ServerServiceDefinition> definitions;
    private final GrpcMetricsInterceptor callCounter;
    private final List<ServerInterceptor> interceptors;
    private final RequestExecutor executor;
    private final ReadinessGate readinessGate;
    private final @Nullable AuditLog audit;
    private final @Nullable SlowRequestLog slowRequests;

    public Services(
            ServerConfig config,
            RequestExecutor executor,
            Supplier<AuthStore> auth,
            AuthTokens tokens,
            ActivitySampler activity,
            @Nullable AuditLog audit,
            List<ServerServiceDefinition> services,
            List<ServerInterceptor> outermost) {
        this.audit = audit;
        slowRequests =
                config.slowRequests().isEnabled()
                        ? new SlowRequestLog(config.slowRequests())
                        : null;
        List<ServerServiceDefinition> bound = new ArrayList<>(services);
        bound.addAll(ReflectionService.of(bound));
        this.executor = executor;
        callCounter =
                new GrpcMetricsInterceptor(
                        bound.stream()
                                .flatMap(service -> service.getMethods().stream())
                                .map(ServerMethodDefinition::getMethodDescriptor)
                                .toList(),
                        config.extensiveMetrics());
        readinessGate = new ReadinessGate(executor.replica());
        interceptors =
                new ArrayList<>(withLogs(interceptors(config, auth, tokens, activity), auth));
        interceptors.addAll(outermost);
        definitions =
                bound.stream()
                        .map(service -> ServerInterceptors.intercept(service, interceptors))
                        .toList();
    }

    /** Returns the interceptors. A call passes through them from the last to the first. */
    private List<ServerInterceptor> interceptors(
            ServerConfig config,
            Supplier<AuthStore> auth,
            AuthTokens tokens,
            ActivitySampler activity) {
        Replica replica = executor.replica();
        SecurityConfig security = config.security();
        return List.of(
                new ThrownStatusInterceptor(),
                new StreamBackpressure(),
                new RootGate(auth, security.secure(), replica::hasCaughtUp),
                new StatusLoginGate(auth, security.statusRequiresLogin(), replica::hasCaughtUp),
                new UserRateLimiter(auth, config.userRate(), System::nanoTime),
                new ActivityInterceptor(activity),
                new AuthenticationInterceptor(
                        auth,
                        tokens,
                        security.commonNameIsUser(),
                        security.statusRequiresLogin(),
                        replica::read,
                        replica.node()::isDiskFull),
                new AdminBarrier(replica),
                new LearnerGate(executor),
                new RequireLeaderGate(replica, Duration.ofMillis(config.electionMillis())),
                // Earlier, because clients end a watch for good when they hear "no leader".
                readinessGate,
                new SessionInterceptor(),
                new DeadlineInterceptor(),
                callCounter);
    }

    /**
     * The logs come first, so that they see every refusal. A log that is off adds no interceptor.
     */
    private List<ServerInterceptor> withLogs(
            List<ServerInterceptor> gates, Supplier<AuthStore> auth) {
        List<ServerInterceptor> all = new ArrayList<>(gates);
        if (slowRequests != null) {
            all.addFirst(slowRequests.atService());
            all.add(slowRequests);
        }
        if (audit != null) {
            all.add(new AuditInterceptor(audit, () -> auth.get().isEnabled()));
        }
        return List.copyOf(all);
    }

    /** Returns null if the member has no audit log. */
    public @Nullable AuditLog audit() {
        return audit;
    }

    /** Writes the metrics of the audit log and of slow requests, as far as those are on. */
    public void writeLogMetrics(PrometheusWriter out) {
        if (audit != null) {
            audit.write(out);
        }
        if (slowRequests != null) {
            slowRequests.write(out);
        }
    }

    /** Returns the metrics of all calls. */
    public GrpcMetricsInterceptor callCounter() {
        return callCounter;
    }

    /** See {@link ReadinessGate#reviewOpenCalls}. */
    public void reviewOpenCalls() {
        readinessGate.reviewOpenCalls();
    }

    public RequestExecutor executor() {
        return executor;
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

    /** Returns the services behind their interceptors. */
    public List<ServerServiceDefinition> definitions() {
        return definitions;
    }
}
