package io.jangada.server.etcd.rpc;

import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServerReadiness;

import org.jspecify.annotations.Nullable;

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
public final class ReadinessGate implements ServerInterceptor {
    private static final System.Logger LOG = System.getLogger(ReadinessGate.class.getName());
    private static final String STATUS = "etcdserverpb.Maintenance/Status";

    /** Health and reflection, which read no replicated state. */
    private static final String GRPC_SERVICES = "grpc.";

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

    public ReadinessGate(Replica replica) {
        this.replica = replica;
        this.readiness = replica.readiness();
        this.fallback = new LocalFallback(replica);
        this.steering = new ClientSteering(replica);
        this.openCalls = new OpenCallMonitor(replica);
    }

    /** Returns whether a member serves the call in every state. */
    static boolean isAlwaysServed(ServerCall<?, ?> call) {
        String method = call.getMethodDescriptor().getFullMethodName();
        return method.equals(STATUS)
                || method.equals(SessionInterceptor.CHECK)
                || method.startsWith(GRPC_SERVICES);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        if (readiness.current().isReady()) {
            return start(call, metadata, next);
        }
        UndecidedCall<Q, A> undecided = new UndecidedCall<>(call, metadata, next);
        String method = call.getMethodDescriptor().getFullMethodName();
        if (readiness.admitsCalls() && steering.needsRequest(method, CallContext.current())) {
            call.request(1);
        } else {
            undecided.proceed(null);
        }
        return undecided;
    }

    /** A call that has arrived while the member was not ready. Owned by its event loop. */
    private final class UndecidedCall<Q, A> extends ForwardingServerCallListener<Q> {
        private final ServerCall<Q, A> call;
        private final Metadata metadata;
        private final ServerCallHandler<Q, A> next;
        private final HeldCall<Q> held;
        private final CallContext context = CallContext.current();
        private final long startNanos = System.nanoTime();
        private boolean proceeding;

        UndecidedCall(ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
            this.call = call;
            this.metadata = metadata;
            this.next = next;
            this.held = new HeldCall<>(call);
        }

        @Override
        protected ServerCall.Listener<Q> delegate() {
            return held;
        }

        @Override
        public void onMessage(Q request) {
            super.onMessage(request);
            proceed(request);
        }

        @Override
        public void onHalfClose() {
            super.onHalfClose();
            proceed(null);
        }

        void proceed(@Nullable Q request) {
            if (proceeding) {
                return;
            }
            proceeding = true;
            Decision decision = decide(call, metadata, request, 0);
            if (decision != Decision.HOLD) {
                conclude(decision);
            } else if (holdPermits.tryAcquire()) {
                hold(request);
            } else {
                conclude(readiness.admitsCalls() ? Decision.START : Decision.REJECT);
            }
        }

        private void hold(@Nullable Q request) {
            int heldCalls = HELD_CALLS_MAX - holdPermits.availablePermits();
            long delayMillis = Math.max(POLL_MILLIS, heldCalls / POLLS_PER_MILLI_MAX);
            Future<?> _ = context.schedule(() -> poll(request), delayMillis, TimeUnit.MILLISECONDS);
        }

        private void poll(@Nullable Q request) {
            Decision decision =
                    context.hasEnded()
                            ? Decision.REJECT
                            : decide(call, metadata, request, System.nanoTime() - startNanos);
            if (decision == Decision.HOLD) {
                hold(request);
            } else {
                holdPermits.release();
                conclude(decision);
            }
        }

        private void conclude(Decision decision) {
            if (decision == Decision.START) {
                held.resume(() -> start(call, metadata, next));
            } else {
                held.reject(rejection(call, context));
            }
        }
    }

    private Decision decide(
            ServerCall<?, ?> call, Metadata metadata, @Nullable Object request, long heldNanos) {
        String method = call.getMethodDescriptor().getFullMethodName();
        CallContext context = CallContext.current();
        // Read first, or a member that becomes ready meanwhile would reject the call.
        boolean aboutToServe = readiness.isAboutToServe();
        Cause cause = readiness.current().cause();
        if (isAlwaysServed(call) || (cause == Cause.UNVERIFIED && resolvesAlarm(call))) {
            return Decision.START;
        }
        if (readiness.admitsCalls()) {
            return steering.decide(method, metadata, request, context);
        }
        if (openCalls.isBackupOfCorruptStore(method)) {
            return Decision.REJECT;
        }
        Readiness local = fallback.prepare(method, context);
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
                context.clientKind() == ClientKind.GO ? GO_HOLD_NANOS : readiness.graceNanos();
        return aboutToServe && heldNanos < limitNanos ? Decision.HOLD : Decision.REJECT;
    }

    /**
     * An operator asks one member for a backup or a hash, so that error gives the reason. It stays
     * retriable, because a program may have other endpoints.
     */
    private Status rejection(ServerCall<?, ?> call, CallContext context) {
        String method = call.getMethodDescriptor().getFullMethodName();
        EtcdError error = error(replica);
        Readiness state = readiness.current();
        if (error != EtcdError.BEHIND || !LocalFallback.isBackupOrHash(method) || state.isReady()) {
            return refusal(replica);
        }
        Readiness local = fallback.prepare(method, context);
        String reason = local.cause() == Cause.UNVERIFIED ? withAdvice(local) : state.reason();
        return error.status().withDescription(error.text() + ": " + reason);
    }

    private static String withAdvice(Readiness unverified) {
        return unverified.reason()
                + "; ask another member, or start this one with --force-new-cluster if it has the"
                + " newest log";
    }

    private <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        return OpenCallMonitor.isLongLived(call.getMethodDescriptor()) && !isAlwaysServed(call)
                ? openCalls.start(call, metadata, next)
                : next.startCall(call, metadata);
    }

    /** Ends the open calls that this member can no longer serve. Any thread may call this. */
    public void reviewOpenCalls() {
        openCalls.review();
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

    private static boolean resolvesAlarm(ServerCall<?, ?> call) {
        MethodDescriptor<?, ?> method = call.getMethodDescriptor();
        String name = method.getFullMethodName();
        return name.equals(LocalFallback.LOGIN)
                || (OPERATOR_SERVICES.contains(method.getServiceName())
                        && !name.equals(LocalFallback.BACKUP));
    }
}
