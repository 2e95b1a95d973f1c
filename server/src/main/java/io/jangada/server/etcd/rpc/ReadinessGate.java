package io.jangada.server.etcd.rpc;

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

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Keeps calls away from a member that cannot serve, whose store, users and member list may be
 * empty, old or wrong. A call waits while the member is about to serve, and otherwise ends with
 * {@link EtcdError#BEHIND}, which makes clients move on. Long-lived calls end when the member stops
 * serving. The calls that an operator needs pass.
 */
public final class ReadinessGate implements ServerInterceptor {
    private static final System.Logger LOG = System.getLogger(ReadinessGate.class.getName());
    private static final String STATUS = "etcdserverpb.Maintenance/Status";
    private static final String WATCH = "etcdserverpb.Watch/Watch";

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

    private enum Decision {
        START,
        HOLD,
        REJECT
    }

    private final Replica replica;
    private final ServerReadiness readiness;
    private final LocalFallback fallback;
    private final Semaphore holdPermits = new Semaphore(HELD_CALLS_MAX);

    /** Each aborts one long-lived call, and leaves the set when that call ends. */
    private final Set<Runnable> openCalls = ConcurrentHashMap.newKeySet();

    public ReadinessGate(Replica replica) {
        this.replica = replica;
        this.readiness = replica.readiness();
        this.fallback = new LocalFallback(replica);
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
        Decision decision = readiness.current().isReady() ? Decision.START : decide(call, 0);
        if (decision == Decision.START) {
            return start(call, metadata, next);
        }
        if (decision == Decision.REJECT || !holdPermits.tryAcquire()) {
            return EtcdError.reject(call, rejection(call, CallContext.current()));
        }
        HeldCall<Q> held = new HeldCall<>(call);
        hold(call, held, System.nanoTime(), () -> held.resume(() -> start(call, metadata, next)));
        return held;
    }

    private void hold(ServerCall<?, ?> call, HeldCall<?> held, long startNanos, Runnable resume) {
        CallContext context = CallContext.current();
        Runnable poll =
                () -> {
                    Decision decision =
                            context.hasEnded()
                                    ? Decision.REJECT
                                    : decide(call, System.nanoTime() - startNanos);
                    if (decision == Decision.HOLD) {
                        hold(call, held, startNanos, resume);
                        return;
                    }
                    holdPermits.release();
                    if (decision == Decision.START) {
                        resume.run();
                    } else {
                        held.reject(rejection(call, context));
                    }
                };
        int heldCalls = HELD_CALLS_MAX - holdPermits.availablePermits();
        long delayMillis = Math.max(POLL_MILLIS, heldCalls / POLLS_PER_MILLI_MAX);
        Future<?> _ = context.schedule(poll, delayMillis, TimeUnit.MILLISECONDS);
    }

    private Decision decide(ServerCall<?, ?> call, long heldNanos) {
        String method = call.getMethodDescriptor().getFullMethodName();
        CallContext context = CallContext.current();
        // Read first, or a member that becomes ready meanwhile would reject the call.
        boolean aboutToServe = readiness.isAboutToServe();
        Cause cause = readiness.current().cause();
        if (isAlwaysServed(call) || (cause == Cause.UNVERIFIED && resolvesAlarm(call))) {
            return Decision.START;
        }
        if (readiness.admitsCalls()) {
            // A lagging node rejects reads and writes itself, but a watch would just stay silent.
            boolean movesOn =
                    cause == Cause.BEHIND
                            && method.equals(WATCH)
                            && context.clientKind() != ClientKind.OTHER;
            return movesOn ? Decision.REJECT : Decision.START;
        }
        if (isBackupOfCorruptStore(method)) {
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
        EtcdError error = error();
        Status status = error.status();
        Readiness state = readiness.current();
        if (error != EtcdError.BEHIND || !LocalFallback.isBackupOrHash(method) || state.isReady()) {
            return status;
        }
        Readiness local = fallback.prepare(method, context);
        String reason = local.cause() == Cause.UNVERIFIED ? withAdvice(local) : state.reason();
        return status.withDescription(error.text() + ": " + reason);
    }

    private static String withAdvice(Readiness unverified) {
        return unverified.reason()
                + "; ask another member, or start this one with --force-new-cluster if it has the"
                + " newest log";
    }

    private boolean isBackupOfCorruptStore(String method) {
        StoreTrust trust = replica.trust();
        return method.equals(LocalFallback.BACKUP)
                && trust != StoreTrust.TRUSTED
                && trust != StoreTrust.UNCHECKED;
    }

    private <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        if (!isLongLived(call.getMethodDescriptor()) || isAlwaysServed(call)) {
            return next.startCall(call, metadata);
        }
        String method = call.getMethodDescriptor().getFullMethodName();
        AbortableCall<Q, A> abortable = new AbortableCall<>(call);
        CallContext context = CallContext.current();
        Runnable review =
                () -> {
                    // A backup reads a fixed image, which only the alarm discredits.
                    if (method.equals(LocalFallback.BACKUP)
                            ? isBackupOfCorruptStore(method)
                            : !readiness.admitsCalls()) {
                        context.execute(() -> abortable.abort(error().status()));
                    }
                };
        CompletableFuture<Void> registration = new CompletableFuture<>();
        CompletableFuture<?> _ = registration.whenComplete((_, _) -> openCalls.remove(review));
        openCalls.add(review);
        review.run(); // The state may have changed just before the call was in the set.
        return abortable.start(metadata, next, registration);
    }

    /** Ends the open calls that this member can no longer serve. Any thread may call this. */
    public void abortOpenCalls() {
        openCalls.forEach(Runnable::run);
    }

    /** A dispute is not retriable. In any other state, the client should try another member. */
    private EtcdError error() {
        return replica.trust() == StoreTrust.DISPUTED ? EtcdError.CORRUPT : EtcdError.BEHIND;
    }

    private static boolean isLongLived(MethodDescriptor<?, ?> method) {
        return method.getType() != MethodDescriptor.MethodType.UNARY
                || RequireLeaderGate.LONG_LIVED_METHODS.contains(method.getFullMethodName());
    }

    private static boolean resolvesAlarm(ServerCall<?, ?> call) {
        MethodDescriptor<?, ?> method = call.getMethodDescriptor();
        String name = method.getFullMethodName();
        return name.equals(LocalFallback.LOGIN)
                || (OPERATOR_SERVICES.contains(method.getServiceName())
                        && !name.equals(LocalFallback.BACKUP));
    }
}
