package io.jangada.server.etcd.rpc;

import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.node.ReadOutcome;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The checks that a call passes before its service, over gRPC and JSON alike, in the order of this
 * file. They run on the call's event loop and never block. A check refuses a call by throwing its
 * status. One that has to wait is the last of its method, and continues with the next method.
 */
public final class CallChecks {
    /** A stream that has no renewal due yet must still leave in time for the next one. */
    private static final long FIRST_RENEWAL_MILLIS = 250;

    private final RequestExecutor executor;
    private final Replica replica;
    private final ReadinessGate readiness;
    private final OpenCallMonitor openCalls;
    private final RequireLeaderGate requireLeader;
    private final AdminBarrier adminBarrier;
    private final Authenticator authenticator;
    private final MethodPermissions permissions;
    private final UserRateLimiter rateLimiter;
    private final ReplayGate replay;
    private final boolean patroniDiscovery;
    private final Consumer<ServiceCall> countActivity;

    /**
     * @param patroniDiscovery whether Patroni's request for the member list needs no login
     * @param countActivity sees each call whose user is known, even if its rate or its role refuses
     *     it
     */
    public CallChecks(
            RequestExecutor executor,
            Duration electionTimeout,
            Authenticator authenticator,
            MethodPermissions permissions,
            UserRateLimiter rateLimiter,
            boolean patroniDiscovery,
            Consumer<ServiceCall> countActivity) {
        this.executor = executor;
        this.replica = executor.replica();
        this.openCalls = new OpenCallMonitor(replica);
        this.readiness = new ReadinessGate(replica, openCalls);
        this.requireLeader = new RequireLeaderGate(replica, electionTimeout);
        this.adminBarrier = new AdminBarrier(replica);
        this.authenticator = authenticator;
        this.permissions = permissions;
        this.rateLimiter = rateLimiter;
        this.replay = new ReplayGate(replica, authenticator.auth());
        this.patroniDiscovery = patroniDiscovery;
        this.countActivity = countActivity;
        authenticator.tokens().setRevocationListener(openCalls::abortRevoked);
    }

    /**
     * Returns {@code method} behind the checks, which decide by its name.
     *
     * @param observe sees each call first, so that metrics and logs include the refused ones
     */
    public ServiceMethod guard(ServiceMethod method, Consumer<ServiceCall> observe) {
        MethodRules rules = MethodRules.of(method.descriptor());
        return method.withChecks(call -> {
            observe.accept(call);
            checkHeaders(call, isPatroniDiscovery(call, rules) ? rules.withoutLogin() : rules);
        });
    }

    /**
     * An older Patroni asks for the members before it logs in, and later with a token that it does
     * not renew for this call. The service gives it only their client URLs.
     */
    private boolean isPatroniDiscovery(ServiceCall call, MethodRules rules) {
        return patroniDiscovery
                && rules.name().equals(MethodRules.MEMBER_LIST)
                && call.clientKind() == ClientKind.PATRONI;
    }

    private void checkHeaders(ServiceCall call, MethodRules rules) {
        call.startDeadline();
        SessionCheck.check(call, rules);
        if (mayRefuseRenewalOfGoClient(call, rules)) {
            call.awaitRequest(() -> checkReadiness(call, rules), FIRST_RENEWAL_MILLIS);
        } else {
            checkReadiness(call, rules);
        }
    }

    /** If the status arrives before that client has sent, it reports EOF and does not retry. */
    private boolean mayRefuseRenewalOfGoClient(ServiceCall call, MethodRules rules) {
        return rules.takesStream()
                && rules.name().equals(ClientSteering.KEEP_ALIVE)
                && call.clientKind() == ClientKind.GO
                && (!replica.readiness().current().isReady() || replica.standby().isActive());
    }

    private void checkReadiness(ServiceCall call, MethodRules rules) {
        // Before the leader's check, because clients end a watch for good when they hear "no
        // leader".
        if (replica.readiness().current().isReady()) {
            checkMember(call, rules);
        } else {
            readiness.hold(call, rules, () -> checkMember(call, rules));
        }
    }

    private void checkMember(ServiceCall call, MethodRules rules) {
        if (rules.isMonitored()) {
            openCalls.watch(call, rules);
        }
        requireLeader.check(call, rules);
        if (!rules.isServedByLearner() && executor.isLearner()) {
            throw EtcdError.NOT_FOR_LEARNERS.exception();
        }
        if (rules.isAdministrative()) {
            adminBarrier.hold(call, () -> authenticate(call, rules));
        } else if (rules.showsStatus() && permissions.statusRequiresLogin()) {
            replay.hold(call, () -> authenticate(call, rules));
        } else {
            authenticate(call, rules);
        }
    }

    private void authenticate(ServiceCall call, MethodRules rules) {
        if (call.clientKind() == ClientKind.PATRONI
                && rules.name().equals(ClientSteering.KEEP_ALIVE)
                && authenticator.lacksLogin(call)) {
            executor.standby.checkRenewalOfPatroni(call);
        }
        Authenticator.AfterRead recheck = authenticator.identify(call, rules);
        if (recheck != null) {
            authorizeAfterRead(call, rules, recheck);
        } else if (permissions.isLockedDown(rules)
                && !rules.isAlwaysServed()
                && !call.caller().name().equals(AuthStore.ROOT)) {
            // Another member may just have enabled authentication.
            authorizeAfterRead(call, rules, _ -> {});
        } else {
            authorize(call, rules);
        }
    }

    private void authorizeAfterRead(
            ServiceCall call, MethodRules rules, Authenticator.AfterRead recheck) {
        Consumer<ReadOutcome> resume =
                outcome ->
                        call.execute(() ->
                                call.run(() -> {
                                    recheck.check(outcome);
                                    authorize(call, rules);
                                }));
        call.submitToNode(() -> replica.read(resume));
    }

    private void authorize(ServiceCall call, MethodRules rules) {
        Caller caller = call.caller();
        countActivity.accept(call);
        permissions.check(caller, rules);
        executor.standby.check(rules.name(), call);
        if (rules.isMonitored()) {
            authenticator.bindToLogin(call);
        }
        if (rateLimiter.limits(caller.name())) {
            rateLimiter.serveWithinRate(call, caller.name());
        } else {
            call.serve();
        }
    }

    /**
     * Returns the sender of a plain HTTP request, if it may get the status.
     *
     * @throws io.grpc.StatusRuntimeException if it may not
     */
    public Caller admitToStatus(HttpExchange exchange) {
        Caller caller = authenticator.identify(exchange);
        permissions.check(caller, MethodRules.of(MaintenanceGrpc.getStatusMethod()));
        return caller;
    }

    /** Ends the open calls that this member can no longer serve. Any thread may call this. */
    public void reviewOpenCalls() {
        openCalls.review();
    }
}
