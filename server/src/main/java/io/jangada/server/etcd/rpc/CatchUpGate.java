package io.jangada.server.etcd.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.node.ReadOutcome;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Keeps calls away from a member that has not caught up since its start. Its store, its users and
 * its member list may be empty or arbitrarily old until then.
 *
 * <p>A call waits about as long as an election takes, because etcd's clients do not retry a write
 * and a cluster that has just started is about to serve it. Then the call fails with {@code
 * UNAVAILABLE}. It fails at once if the member knows that it lags behind a leader.
 */
public final class CatchUpGate implements ServerInterceptor {
    private static final String STATUS = MaintenanceGrpc.getStatusMethod().getFullMethodName();

    /** Health and reflection, which read no replicated state. */
    private static final String GRPC_SERVICES = "grpc.";

    private static final int ELECTION_TIMEOUTS_TO_WAIT = 3;

    private final Replica replica;
    private final long waitNanos;

    public CatchUpGate(Replica replica, Duration electionTimeout) {
        this.replica = replica;
        this.waitNanos = ELECTION_TIMEOUTS_TO_WAIT * electionTimeout.toNanos();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        if (replica.hasCaughtUp() || isAlwaysServed(call)) {
            return next.startCall(call, metadata);
        }
        HeldCall<Q> held = new HeldCall<>(call);
        Future<?> timeout =
                CallContext.current()
                        .eventLoop()
                        .schedule(
                                () -> held.reject(EtcdError.BEHIND),
                                waitNanos,
                                TimeUnit.NANOSECONDS);
        // The node's limit on pending reads also bounds the calls that wait here.
        replica.read(outcome ->
                held.onEventLoop(() -> {
                    timeout.cancel(false);
                    if (outcome instanceof ReadOutcome.Ready) {
                        held.resume(() -> next.startCall(call, metadata));
                    } else {
                        held.reject(EtcdError.BEHIND);
                    }
                }));
        return held;
    }

    /** Returns whether even a member without a quorum must serve the call. */
    static boolean isAlwaysServed(ServerCall<?, ?> call) {
        String method = call.getMethodDescriptor().getFullMethodName();
        return method.equals(STATUS)
                || method.equals(SessionInterceptor.CHECK)
                || method.startsWith(GRPC_SERVICES);
    }
}
