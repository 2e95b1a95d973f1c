package io.jangada.server.etcd.rpc;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServerReadiness;

import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Keeps calls away from a member that cannot serve, whose store, users and member list may be
 * empty, old or wrong. A call waits while the member is about to serve, and otherwise ends with
 * {@link EtcdError#BEHIND}, which makes clients move on. The calls that an operator needs pass. If
 * the store can still be read, {@link ClientSteering} decides. {@link OpenCallMonitor} ends the
 * long-lived calls.
 */
final class ReadinessGate {
    private static final System.Logger LOG = System.getLogger(ReadinessGate.class.getName());

    private static final Set<String> OPERATOR_SERVICES =
            Set.of("etcdserverpb.Maintenance", "etcdserverpb.Cluster", "jangadapb.Admin");

    private static final int HELD_CALLS_MAX = 4096;
    private static final long POLL_MILLIS = 10;

    /** For all held calls together, which must leave the member the CPU to become ready. */
    private static final int POLLS_PER_MILLI_MAX = 8;

    /** The Go client repeats the call by itself, and another member may serve it sooner. */
    private static final long GO_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long LOCAL_LOAD_NANOS = TimeUnit.MINUTES.toNanos(1);

    enum Decision {
        START,
        HOLD,
        REJECT
    }

    private final Replica replica;
    private final ServerReadiness readiness;
    private final LocalFallback fallback;
    private final ClientSteering steering;
    private final OpenCallMonitor openCalls;
    private final Semaphore holdPermits = new Semaphore(HELD_CALLS_MAX);

    ReadinessGate(Replica replica, OpenCallMonitor openCalls) {
        this.replica = replica;
        this.readiness = replica.readiness();
        this.fallback = new LocalFallback(replica);
        this.steering = new ClientSteering(replica);
        this.openCalls = openCalls;
    }

    /**
     * Takes a call that has arrived while the member is not ready. It ends it, or runs {@code
     * next}.
     */
    void hold(ServiceCall call, MethodRules rules, Runnable next) {
        UndecidedCall undecided = new UndecidedCall(call, rules, next);
        if (readiness.admitsCalls() && steering.needsRequest(rules.name(), call)) {
            call.awaitRequest(undecided::start);
        } else {
            undecided.start();
        }
    }

    /** Owned by the call's event loop. */
    private final class UndecidedCall {
        private final ServiceCall call;
        private final MethodRules rules;
        private final Runnable next;
        private final long startNanos = System.nanoTime();

        UndecidedCall(ServiceCall call, MethodRules rules, Runnable next) {
            this.call = call;
            this.rules = rules;
            this.next = next;
        }

        void start() {
            Decision decision = decide(call, rules, 0);
            if (decision != Decision.HOLD) {
                conclude(decision);
            } else if (holdPermits.tryAcquire()) {
                schedulePoll();
            } else {
                conclude(readiness.admitsCalls() ? Decision.START : Decision.REJECT);
            }
        }

        private void schedulePoll() {
            int heldCalls = HELD_CALLS_MAX - holdPermits.availablePermits();
            long delayMillis = Math.max(POLL_MILLIS, heldCalls / POLLS_PER_MILLI_MAX);
            Future<?> _ = call.schedule(this::poll, delayMillis, TimeUnit.MILLISECONDS);
        }

        private void poll() {
            Decision decision =
                    call.isClosed()
                            ? Decision.REJECT
                            : decide(call, rules, System.nanoTime() - startNanos);
            if (decision == Decision.HOLD) {
                schedulePoll();
            } else {
                holdPermits.release();
                conclude(decision);
            }
        }

        private void conclude(Decision decision) {
            call.run(decision == Decision.START ? next : () -> call.abort(rejection(call)));
        }
    }

    private Decision decide(ServiceCall call, MethodRules rules, long heldNanos) {
        String method = rules.name();

        // Read first, or a member that becomes ready meanwhile would reject the call.
        boolean aboutToServe = readiness.isAboutToServe();
        Cause cause = readiness.current().cause();
        if (rules.isAlwaysServed() || (cause == Cause.UNVERIFIED && resolvesAlarm(call))) {
            return Decision.START;
        }
        if (readiness.admitsCalls()) {
            return steering.decide(method, call.firstRequest(), call);
        }
        if (openCalls.isBackupOfCorruptStore(method)) {
            return Decision.REJECT;
        }
        Readiness local = fallback.prepare(method, call);
        if (local.isReady()) {
            return Decision.START;
        }
        boolean backupOrHash = LocalFallback.isBackupOrHash(method);
        if (local.cause() == Cause.CATCHING_UP || (backupOrHash && aboutToServe)) {
            return heldNanos < LOCAL_LOAD_NANOS ? Decision.HOLD : Decision.REJECT;
        }
        if (backupOrHash && local.cause() == Cause.UNVERIFIED) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "refusing a backup or hash without a quorum: " + withAdvice(local));
        }
        long limitNanos =
                call.clientKind() == ClientKind.GO ? GO_HOLD_NANOS : readiness.graceNanos();
        return aboutToServe && heldNanos < limitNanos ? Decision.HOLD : Decision.REJECT;
    }

    /**
     * An operator asks one member for a backup or a hash, so that error gives the reason. It stays
     * retriable, because a program may have other endpoints.
     */
    private Status rejection(ServiceCall call) {
        String method = call.method().name();
        EtcdError error = error(replica);
        Readiness state = readiness.current();
        if (error != EtcdError.BEHIND || !LocalFallback.isBackupOrHash(method) || state.isReady()) {
            return refusal(replica);
        }
        Readiness local = fallback.prepare(method, call);
        String reason = local.cause() == Cause.UNVERIFIED ? withAdvice(local) : state.reason();
        return error.status().withDescription(error.text() + ": " + reason);
    }

    private static String withAdvice(Readiness unverified) {
        return unverified.reason()
                + "; ask another member, or start a majority; only if that is gone for good, run"
                + " \"jangada recover\"";
    }

    /** A dispute is not retriable. In any other state, the client should try another member. */
    private static EtcdError error(Replica replica) {
        return replica.trust() == StoreTrust.DISPUTED ? EtcdError.CORRUPT : EtcdError.BEHIND;
    }

    /** A running member that has lost its leader says so, because the others may have too. */
    static Status refusal(Replica replica) {
        EtcdError error = error(replica);
        Readiness state = replica.readiness().current();
        return state.cause() == Cause.NO_LEADER && replica.readiness().admitsCalls()
                ? error.status().withDescription(error.text() + ": " + state.reason())
                : error.status();
    }

    private static boolean resolvesAlarm(ServiceCall call) {
        MethodDescriptor<?, ?> method = call.method().descriptor();
        String name = method.getFullMethodName();
        return name.equals(LocalFallback.LOGIN)
                || (OPERATOR_SERVICES.contains(method.getServiceName())
                        && !name.equals(LocalFallback.BACKUP));
    }
}
