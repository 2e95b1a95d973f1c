package io.jangada.server.etcd.rpc;

import com.google.protobuf.MessageLite;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.internal.SessionMetadata.Failure;
import io.jangada.api.jangadapb.AdminGrpc;
import io.jangada.api.jangadapb.SessionGrpc;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.frontend.call.CallContext;
import io.jangada.node.session.RequestId;
import io.jangada.server.etcd.state.EtcdError;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns a call's session headers into a {@link SessionRequest}, under which {@link RequestExecutor}
 * proposes the call's command. A call that proposes no command ignores it.
 */
public final class SessionInterceptor implements ServerInterceptor {
    static final String CHECK = SessionGrpc.getCheckMethod().getFullMethodName();

    /**
     * The calls that have an effect but are not one command of the state machine. Raft itself
     * changes the membership and the leader, and a lock takes several commands.
     */
    private static final Set<String> UNSUPPORTED =
            Stream.of(
                            ClusterGrpc.getMemberAddMethod(),
                            ClusterGrpc.getMemberRemoveMethod(),
                            ClusterGrpc.getMemberUpdateMethod(),
                            ClusterGrpc.getMemberPromoteMethod(),
                            AdminGrpc.getMemberReadmitMethod(),
                            MaintenanceGrpc.getMoveLeaderMethod(),
                            MaintenanceGrpc.getDowngradeMethod(),
                            LockGrpc.getLockMethod(),
                            ElectionGrpc.getCampaignMethod())
                    .map(MethodDescriptor::getFullMethodName)
                    .collect(Collectors.toUnmodifiableSet());

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        boolean isCheck = method.equals(CHECK);
        if (!isCheck && !SessionHeaderParser.arePresent(metadata)) {
            return next.startCall(call, metadata);
        }
        RequestId id;
        try {
            id = SessionHeaderParser.parse(metadata, isCheck);
        } catch (StatusRuntimeException invalid) {
            return EtcdError.reject(call, invalid.getStatus());
        }
        if (UNSUPPORTED.contains(method)) {
            return EtcdError.reject(
                    call,
                    Failure.UNSUPPORTED_CALL.status(
                            "send " + method + " without the session headers"));
        }
        if (call.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
            return next.startCall(call, metadata);
        }
        CallContext context = CallContext.current();
        return new SimpleForwardingServerCallListener<>(next.startCall(call, metadata)) {
            @Override
            public void onMessage(Q request) {
                context.attach(SessionRequest.of(id, method, (MessageLite) request));
                super.onMessage(request);
            }
        };
    }
}
