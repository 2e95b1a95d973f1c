package io.jangada.server.etcd;

import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.kv.auth.AuthStore;
import io.jangada.server.audit.AuditLog;
import io.jangada.server.audit.CallAudit;
import io.jangada.server.config.SecurityConfig;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.etcd.activity.ActivitySampler;
import io.jangada.server.etcd.maintenance.ReflectionService;
import io.jangada.server.etcd.rpc.Authenticator;
import io.jangada.server.etcd.rpc.CallChecks;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.UserRateLimiter;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.metrics.GrpcMetrics;
import io.jangada.server.metrics.PrometheusWriter;
import io.jangada.server.slowlog.SlowRequestLog;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A member's methods behind their checks, with the metrics and logs that observe their calls. */
public final class Services {
    private final List<ServiceMethod> methods;
    private final RequestExecutor executor;
    private final CallChecks checks;
    private final GrpcMetrics callCounter;
    private final @Nullable AuditLog audit;
    private final @Nullable SlowRequestLog slowRequests;
    private final @Nullable Consumer<ServiceCall> tracer;

    public Services(
            ServerConfig config,
            RequestExecutor executor,
            AuthTokens tokens,
            ActivitySampler activity,
            @Nullable AuditLog audit,
            List<ServiceMethod> bound,
            @Nullable Consumer<ServiceCall> tracer) {
        this.executor = executor;
        this.audit = audit;
        this.tracer = tracer;
        slowRequests =
                config.slowRequests().isEnabled()
                        ? new SlowRequestLog(config.slowRequests())
                        : null;
        List<ServiceMethod> all = new ArrayList<>(bound);
        all.addAll(ReflectionService.of(bound));
        callCounter =
                new GrpcMetrics(
                        all.stream().map(ServiceMethod::descriptor).toList(),
                        config.extensiveMetrics());
        Replica replica = executor.replica();
        Supplier<AuthStore> auth = replica::auth;
        SecurityConfig security = config.security();
        checks =
                new CallChecks(
                        executor,
                        new Authenticator(
                                auth,
                                tokens,
                                security.commonNameIsUser(),
                                security.statusRequiresLogin(),
                                replica.node()::isDiskFull,
                                () -> replica.status().lastApplied()),
                        security.secure(),
                        new UserRateLimiter(auth, config.userRate(), System::nanoTime),
                        config.http().patroniDiscovery(),
                        activity);
        methods = all.stream().map(this::guard).toList();
    }

    /**
     * Returns {@code method} checked and counted as the method of the same name, which must exist.
     */
    public ServiceMethod guard(ServiceMethod method) {
        boolean hasLogs = tracer != null || audit != null || slowRequests != null;
        return checks.guard(
                method,
                callCounter.countersOf(method.descriptor()),
                hasLogs ? this::observe : null);
    }

    private void observe(ServiceCall call) {
        if (tracer != null) {
            tracer.accept(call);
        }
        if (audit != null) {
            call.observe(
                    new CallAudit(
                            audit, executor.guard()::isEnabled, call, call.method().descriptor()));
        }
        if (slowRequests != null) {
            slowRequests.time(call, call.method().descriptor());
        }
    }

    /** Returns null if the member has no audit log. */
    public @Nullable AuditLog audit() {
        return audit;
    }

    /** Writes the metrics of the calls, and of the logs that are on. */
    public void writeMetrics(PrometheusWriter out) {
        callCounter.write(out);
        if (audit != null) {
            audit.write(out);
        }
        if (slowRequests != null) {
            slowRequests.write(out);
        }
    }

    /** Returns the metrics of all calls. */
    public GrpcMetrics callCounter() {
        return callCounter;
    }

    /** The checks that {@link #guard} puts before every call. */
    public CallChecks checks() {
        return checks;
    }

    public RequestExecutor executor() {
        return executor;
    }

    /** Returns the methods behind their checks. */
    public List<ServiceMethod> methods() {
        return methods;
    }
}
