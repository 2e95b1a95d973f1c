package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.kv.Refusal;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.server.etcd.activity.ActivitySampler;
import io.jangada.server.etcd.activity.CallActivity;
import io.jangada.server.etcd.rpc.MethodRules.Trait;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServingState;
import io.jangada.server.etcd.state.StandbyGate;
import io.jangada.server.metrics.GrpcMethodCounters;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * The checks that a call passes before its service, over gRPC and JSON alike, in the order of this
 * file. They run on the call's event loop and never block. A check refuses a call by throwing its
 * status. One that has to wait is the last of its method, and continues with the next method.
 */
public final class CallChecks {
    private static final System.Logger LOG = System.getLogger(CallChecks.class.getName());

    /** A stream that has no renewal due yet must still leave in time for the next one. */
    private static final long FIRST_RENEWAL_MILLIS = 250;

    private final Replica replica;
    private final RequestExecutor executor;
    private final LocalFallback fallback;
    private final HeldCalls heldCalls;
    private final OpenCallMonitor openCalls;
    private final Authenticator authenticator;
    private final boolean strict;
    private final UserRateLimiter rateLimiter;
    private final boolean patroniDiscovery;
    private final ActivitySampler activity;

    /**
     * @param strict whether only root may make any call but a health check until authentication is
     *     enabled
     * @param patroniDiscovery whether Patroni's request for the member list needs no login
     * @param activity counts each call whose user is known, even if its rate or its role refuses it
     */
    public CallChecks(
            RequestExecutor executor,
            Authenticator authenticator,
            boolean strict,
            UserRateLimiter rateLimiter,
            boolean patroniDiscovery,
            ActivitySampler activity) {
        this.replica = executor.replica();
        this.executor = executor;
        this.fallback = new LocalFallback(executor);
        this.heldCalls = new HeldCalls(replica, fallback);
        this.openCalls = new OpenCallMonitor(replica);
        this.authenticator = authenticator;
        this.strict = strict;
        this.rateLimiter = rateLimiter;
        this.patroniDiscovery = patroniDiscovery;
        this.activity = activity;
        authenticator.tokens().setRevocationListener(openCalls::abortRevoked);
    }

    /**
     * Returns {@code method} behind the checks, which decide by its name. Metrics and logs see each
     * call first, so that they include the refused ones. A member in ordinary service has to check
     * only the user of an ordinary call.
     *
     * @param logs null if audit, tracing and the log of slow requests are off
     */
    public ServiceMethod guard(
            ServiceMethod method,
            GrpcMethodCounters counters,
            @Nullable Consumer<ServiceCall> logs) {
        MethodRules rules = MethodRules.of(method.descriptor());
        return method.withChecks(
                new ServiceMethod.Checks() {
                    @Override
                    public void check(ServiceCall call) {
                        counters.start(call);
                        if (logs != null) {
                            logs.accept(call);
                        }
                        call.startDeadline();
                        ServingState state = replica.tracker().current();
                        if (!rules.isOrdinary()
                                || !state.takesWrites()
                                || SessionHeaderParser.arePresent(call.headers())) {
                            checkHeaders(call, rules);
                        } else if (state.isAuthEnabled()
                                || strict
                                || authenticator.certificateAuth()
                                || activity.isSampling()
                                || hasToken(call.headers())) {
                            authenticate(call, rules);
                        } else {
                            call.serve();
                        }
                    }
                });
    }

    private static boolean hasToken(Http2Headers headers) {
        return headers.contains(RequestHeaders.TOKEN)
                || headers.contains(RequestHeaders.AUTHORIZATION);
    }

    private void checkHeaders(ServiceCall call, MethodRules rules) {
        if (rules.is(Trait.SESSION_CHECK) || SessionHeaderParser.arePresent(call.headers())) {
            SessionRequest.attachTo(call, rules);
        }
        if (rules.is(Trait.MEMBER_LIST)
                && patroniDiscovery
                && call.clientKind() == ClientKind.PATRONI) {
            // An older Patroni asks for the members before it logs in, and later with a token that
            // it does not renew for this call. The service gives it only their client URLs.
            checkReadiness(call, rules.withoutLogin());
        } else if (mayRefuseRenewalOfGoClient(call, rules)) {
            call.awaitRequest(() -> checkReadiness(call, rules), FIRST_RENEWAL_MILLIS);
        } else {
            checkReadiness(call, rules);
        }
    }

    /** If the status arrives before that client has sent, it reports EOF and does not retry. */
    private boolean mayRefuseRenewalOfGoClient(ServiceCall call, MethodRules rules) {
        return rules.takesStream()
                && rules.is(Trait.KEEP_ALIVE)
                && call.clientKind() == ClientKind.GO
                && (!replica.serving().isReady() || replica.isStandby());
    }

    private void checkReadiness(ServiceCall call, MethodRules rules) {
        // Before the leader's check, because clients end a watch for good when they hear "no
        // leader".
        ServingState state = replica.serving();
        if (state.isReady()) {
            checkMember(call, rules, state);
        } else {
            heldCalls.hold(call, rules, state, () -> checkMember(call, rules, replica.serving()));
        }
    }

    private void checkMember(ServiceCall call, MethodRules rules, ServingState state) {
        if (rules.isMonitored()) {
            openCalls.watch(call, rules, state);
        }
        if (requiresLeader(call, rules)) {
            if (!state.hasLeader() || lacksSource(call, rules)) {
                throw EtcdError.NO_LEADER.exception();
            }
            if (rules.is(Trait.WAITS_FOR_EVENTS)) {
                openCalls.abortWithoutLeader(
                        call,
                        () -> replica.leader() != null && !lacksSource(call, rules),
                        state.electionTimeoutNanos());
            }
        }
        if (!rules.isServedByLearner() && state.isLearner()) {
            throw EtcdError.NOT_FOR_LEARNERS.exception();
        }
        if (rules.isAdministrative()) {
            // The read begins when the request is complete, since a client can delay that at will.
            call.awaitRequest(() -> authenticateAfterRead(call, rules));
        } else if (rules.is(Trait.SHOWS_STATUS) && authenticator.statusRequiresLogin()) {
            heldCalls.holdDuringReplay(call, () -> authenticate(call, rules), 0);
        } else {
            authenticate(call, rules);
        }
    }

    /**
     * A standby's events come from its source, so that counts as its leader. A renewal needs no
     * events, and a rejoin reads the past changes of a cluster that has no source.
     */
    private boolean lacksSource(ServiceCall call, MethodRules rules) {
        return rules.is(Trait.WAITS_FOR_EVENTS)
                && !rules.is(Trait.KEEP_ALIVE)
                && call.clientKind() != ClientKind.STANDBY
                && replica.standby().follower().hasLostSource();
    }

    /**
     * Returns whether the call has etcd's require-leader option. The Go client logs in before each
     * stream, with that stream's metadata, but only the stream can tell its application that there
     * is no leader.
     */
    static boolean requiresLeader(CallContext call, MethodRules rules) {
        AsciiString option = call.headers().getLast(RequestHeaders.HAS_LEADER);
        return option != null
                && option.contentEquals("true")
                && !(rules.is(Trait.LOGIN) && call.clientKind() == ClientKind.GO);
    }

    /**
     * A member that lags or is cut off may not know yet that authentication was enabled, a role
     * revoked or a password changed. Without a quorum, a {@link LocalBackup} and a hash go on with
     * the users of this store.
     *
     * <p>Reads and writes of keys need no such read: they are authorized by the state that they
     * read or change, which refuses a token that was checked against older users and roles.
     */
    private void authenticateAfterRead(ServiceCall call, MethodRules rules) {
        Runnable next = () -> authenticate(call, rules);
        if (rules.is(Trait.BACKUP_OR_HASH)) {
            fallback.readOrFallBack(call, next, () -> authenticateLocally(call, rules));
        } else {
            executor.afterRead(call, error -> call.abort(error.status()), () -> call.run(next));
        }
    }

    private void authenticateLocally(ServiceCall call, MethodRules rules) {
        boolean backup = rules.is(Trait.BACKUP);
        if (backup && !LocalBackup.isRequested(call)) {
            throw LocalBackup.refusal("this member reaches no quorum").asRuntimeException();
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "this member reaches no quorum, and handles a request for a %s with its own store at revision %s; the data may be stale"
                        .formatted(backup ? "backup" : "hash", replica.store().revision()));
        authenticate(call, rules);
    }

    private void authenticate(ServiceCall call, MethodRules rules) {
        Consumer<@Nullable EtcdError> recheck = authenticator.identify(call, rules);
        if (recheck != null) {
            authorizeAfterRead(call, rules, recheck);
        } else if (isLockedDown(rules)
                && !rules.is(Trait.ALWAYS_SERVED)
                && !call.caller().name().equals(AuthStore.ROOT)) {
            // Another member may just have enabled authentication.
            authorizeAfterRead(call, rules, _ -> {});
        } else {
            authorize(call, rules);
        }
    }

    private void authorizeAfterRead(
            ServiceCall call, MethodRules rules, Consumer<@Nullable EtcdError> recheck) {
        Consumer<@Nullable EtcdError> step =
                readError -> {
                    recheck.accept(readError);
                    authorize(call, rules);
                };
        executor.afterRead(
                call,
                error -> call.run(() -> step.accept(error)),
                () -> call.run(() -> step.accept(null)));
    }

    private void authorize(ServiceCall call, MethodRules rules) {
        Caller caller = call.caller();
        CallActivity.count(activity, call);
        checkPermission(caller, rules);
        ServingState state = replica.serving();
        if (state.isReadOnly()) {
            checkReadOnly(state, rules, call.clientKind());
        }
        if (rules.isMonitored()) {
            authenticator.bindToLogin(call);
        }
        if (rateLimiter.limits(caller.name())) {
            rateLimiter.serveWithinRate(call, caller.name());
        } else {
            call.serve();
        }
    }

    /** Throws the status of a call that a standby or a fenced cluster refuses in any case. */
    private void checkReadOnly(ServingState state, MethodRules rules, ClientKind client) {
        StandbyGate gate = replica.standby();
        boolean isStopped = ServingTable.isStoppedByFence(state, rules.name(), client);
        // Only the source's leader knows how long a lease has left.
        boolean needsSource =
                rules.is(Trait.KEEP_ALIVE)
                        || (rules.is(Trait.TIME_TO_LIVE) && client != ClientKind.STANDBY);
        if ((isStopped && rules.isUnary()) || (needsSource && gate.refusesWrites())) {
            throw gate.refusal();
        }
        // Clients reopen a watch after this code, and so outlast the fence of a switchover.
        String missing = gate.missingCopy();
        if (missing != null && (isStopped || (rules.is(Trait.READS_STORE) && gate.hasSource()))) {
            throw Status.UNAVAILABLE.withDescription("jangada: " + missing).asRuntimeException();
        }
    }

    /** Throws the call's status unless the caller may use the method. Services check the keys. */
    private void checkPermission(Caller caller, MethodRules rules) {
        if (authenticator.statusRequiresLogin() && rules.is(Trait.SHOWS_STATUS)) {
            EtcdError.throwIfRefused(executor.checkAuthenticated(caller));
        }
        Refusal denied = null;
        if (isLockedDown(rules) && !caller.name().equals(AuthStore.ROOT)) {
            denied = Refusal.PERMISSION_DENIED;
        } else if (rules.isRootOnly()) {
            denied = replica.auth().checkRoot(caller);
        }
        if (denied != null) {
            // Only calls that are always served get here before the member has loaded its users.
            boolean knowsUsers = replica.hasCaughtUp() || !rules.is(Trait.ALWAYS_SERVED);
            throw (knowsUsers ? EtcdError.of(denied) : EtcdError.BEHIND).exception();
        }
    }

    /** Returns whether the call is only for root because authentication is not enabled yet. */
    private boolean isLockedDown(MethodRules rules) {
        return strict && !replica.auth().isEnabled() && !rules.is(Trait.HEALTH);
    }

    /**
     * Returns the sender of a plain HTTP request, if it may get the status.
     *
     * @throws io.grpc.StatusRuntimeException if it may not
     */
    public Caller admitToStatus(HttpExchange exchange) {
        Caller caller = authenticator.identify(exchange);
        checkPermission(caller, MethodRules.of(MaintenanceGrpc.getStatusMethod()));
        return caller;
    }

    /** Ends the open calls that this member can no longer serve. Any thread may call this. */
    public void reviewOpenCalls() {
        openCalls.review();
    }
}
