package io.jangada.server.etcd.rpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.jangadapb.SessionGrpc;
import io.jangada.frontend.call.CallContext;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;

import java.util.function.Consumer;

/**
 * Makes an administrative call wait for a linearizable read before its token and its rights are
 * checked. A member that lags or is cut off may not know yet that authentication was enabled, a
 * role revoked or a password changed. Without a quorum, a backup and a hash go on with the users of
 * this store; see {@link LocalFallback}.
 *
 * <p>Reads and writes of keys need no such barrier: they carry the revision of the users and roles
 * that their token was checked against, and are authorized by the state that they read or change.
 */
public final class AdminBarrier implements ServerInterceptor {
    private static final System.Logger LOG = System.getLogger(AdminBarrier.class.getName());
    private static final String AUTH = AuthGrpc.SERVICE_NAME + "/";
    private static final String LOGIN = AuthGrpc.getAuthenticateMethod().getFullMethodName();
    private static final String COMPACT = KVGrpc.getCompactMethod().getFullMethodName();
    private static final String ALARM = MaintenanceGrpc.getAlarmMethod().getFullMethodName();
    private static final String OPEN_SESSION = SessionGrpc.getOpenMethod().getFullMethodName();
    private static final String CLOSE_SESSION = SessionGrpc.getCloseMethod().getFullMethodName();

    /** gRPC's own handlers also request two: a second message reveals a faulty client. */
    private static final int MESSAGES_REQUESTED = 2;

    private final Replica replica;
    private final LocalFallback fallback;

    public AdminBarrier(Replica replica) {
        this.replica = replica;
        this.fallback = new LocalFallback(replica);
    }

    private static boolean isAdministrative(String method) {
        return RootGate.isRootOnly(method)
                || method.equals(COMPACT)
                || method.equals(ALARM)
                || method.equals(OPEN_SESSION)
                || method.equals(CLOSE_SESSION)
                || (method.startsWith(AUTH) && !method.equals(LOGIN));
    }

    /** The read begins when the request is complete, since a client can delay that at will. */
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        if (!isAdministrative(method)) {
            return next.startCall(call, metadata);
        }
        HeldCall<Q> held = new HeldCall<>(call);
        call.request(MESSAGES_REQUESTED);
        return new SimpleForwardingServerCallListener<>(held) {
            private int messages;

            @Override
            public void onMessage(Q request) {
                super.onMessage(request);
                if (++messages == MESSAGES_REQUESTED) {
                    awaitCurrentState();
                }
            }

            @Override
            public void onHalfClose() {
                super.onHalfClose();
                if (messages < MESSAGES_REQUESTED) {
                    awaitCurrentState();
                }
            }

            private void awaitCurrentState() {
                CallContext context = CallContext.current();
                Consumer<ReadOutcome> onRead = outcome -> context.execute(() -> proceed(outcome));
                if (LocalFallback.isBackupOrHash(method)) {
                    fallback.readOrFallBack(
                            method, context, onRead, () -> context.execute(this::proceedLocally));
                } else {
                    context.submitToNode(() -> replica.read(onRead));
                }
            }

            private void proceedLocally() {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "this member reaches no quorum, and handles a request for a %s with its own store at revision %s; the data may be stale"
                                .formatted(
                                        method.equals(LocalFallback.BACKUP) ? "backup" : "hash",
                                        replica.store().revision()));
                held.resume(() -> next.startCall(call, metadata));
            }

            private void proceed(ReadOutcome outcome) {
                switch (outcome) {
                    case ReadOutcome.Ready _ -> held.resume(() -> next.startCall(call, metadata));
                    case ReadOutcome.Refused(Reason reason) ->
                            held.reject(EtcdError.of(reason).status());
                }
            }
        };
    }
}
