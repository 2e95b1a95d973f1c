package io.jangada.server.etcd.rpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Keeps calls away from a store that this member does not trust, and ends the open ones when it
 * raises its CORRUPT alarm. The calls that an operator needs to resolve the alarm pass.
 */
public final class CorruptStoreGate implements ServerInterceptor {
    private static final Set<String> OPERATOR_SERVICES =
            Set.of(MaintenanceGrpc.SERVICE_NAME, ClusterGrpc.SERVICE_NAME, "jangadapb.Admin");

    private static final String BACKUP = MaintenanceGrpc.getSnapshotMethod().getFullMethodName();
    private static final String LOGIN = AuthGrpc.getAuthenticateMethod().getFullMethodName();

    private static final int ELECTION_TIMEOUTS_TO_WAIT = 3;
    private static final long POLL_MILLIS = 20;

    private final Replica replica;
    private final long waitNanos;

    /** Each aborts one long-lived call, and leaves the set when that call ends. */
    private final Set<Runnable> openCalls = ConcurrentHashMap.newKeySet();

    public CorruptStoreGate(Replica replica, Duration electionTimeout) {
        this.replica = replica;
        this.waitNanos = ELECTION_TIMEOUTS_TO_WAIT * electionTimeout.toNanos();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        StoreTrust trust = replica.trust();
        if (trust == StoreTrust.TRUSTED) {
            return start(call, metadata, next);
        }
        if (isForOperators(call)) {
            return next.startCall(call, metadata);
        }
        if (trust != StoreTrust.UNCHECKED) {
            return errorFor(trust).reject(call);
        }
        HeldCall<Q> held = new HeldCall<>(call);
        awaitCheck(
                held,
                System.nanoTime() + waitNanos,
                () -> held.resume(() -> start(call, metadata, next)));
        return held;
    }

    /** Waits like {@link CatchUpGate}, because the check of a small store ends in a moment. */
    private void awaitCheck(HeldCall<?> held, long deadlineNanos, Runnable resume) {
        Runnable poll =
                () -> {
                    StoreTrust trust = replica.trust();
                    if (trust == StoreTrust.TRUSTED) {
                        resume.run();
                    } else if (trust == StoreTrust.UNCHECKED
                            && System.nanoTime() - deadlineNanos < 0) {
                        awaitCheck(held, deadlineNanos, resume);
                    } else {
                        held.reject(errorFor(trust));
                    }
                };
        Future<?> _ =
                CallContext.current()
                        .eventLoop()
                        .schedule(() -> held.onEventLoop(poll), POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        if (!isLongLived(call.getMethodDescriptor()) || isForOperators(call)) {
            return next.startCall(call, metadata);
        }
        AbortableCall<Q, A> abortable = new AbortableCall<>(call);
        ScheduledExecutorService loop = CallContext.current().eventLoop();
        Runnable abort =
                () ->
                        loop.execute(() ->
                                abortable.abort(errorFor(replica.trust()).exception().getStatus()));
        CompletableFuture<Void> registration = new CompletableFuture<>();
        CompletableFuture<?> _ = registration.whenComplete((_, _) -> openCalls.remove(abort));
        openCalls.add(abort);
        if (replica.trust() != StoreTrust.TRUSTED) {
            abort.run(); // The alarm was raised just before the call was in the set.
        }
        return abortable.start(metadata, next, registration);
    }

    /** Ends the calls that could go on reading the store. Any thread may call this. */
    public void abortOpenCalls() {
        openCalls.forEach(Runnable::run);
    }

    /** A dispute is not retriable. In any other state, the client should try another member. */
    private static EtcdError errorFor(StoreTrust trust) {
        return trust == StoreTrust.DISPUTED ? EtcdError.CORRUPT : EtcdError.BEHIND;
    }

    private static boolean isLongLived(MethodDescriptor<?, ?> method) {
        return method.getType() != MethodDescriptor.MethodType.UNARY
                || RequireLeaderGate.LONG_LIVED_METHODS.contains(method.getFullMethodName());
    }

    private static boolean isForOperators(ServerCall<?, ?> call) {
        MethodDescriptor<?, ?> method = call.getMethodDescriptor();
        String name = method.getFullMethodName();
        return CatchUpGate.isAlwaysServed(call)
                || name.equals(LOGIN)
                || (OPERATOR_SERVICES.contains(method.getServiceName()) && !name.equals(BACKUP));
    }
}
