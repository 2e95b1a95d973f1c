package io.jangada.server.etcd.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.server.etcd.state.EtcdError;

import java.util.Set;

/** Rejects nearly all calls while this member is a learner, so that clients use a voting member. */
public record LearnerGate(RequestExecutor executor) implements ServerInterceptor {
    /**
     * The methods that a learner serves. A read must also be serializable, which is checked later.
     */
    private static final Set<String> ALLOWED_METHODS =
            Set.of(
                    "etcdserverpb.KV/Range",
                    "jangadapb.Keys/List",
                    "jangadapb.Keys/Usage",
                    "jangadapb.Activity/Top",
                    "etcdserverpb.Maintenance/Status",
                    "etcdserverpb.Maintenance/Snapshot",
                    SessionInterceptor.CHECK);

    /** The prefix of the health and reflection services, which are always served. */
    private static final String GRPC_SERVICES = "grpc.";

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        if (executor.isLearner()
                && !ALLOWED_METHODS.contains(method)
                && !method.startsWith(GRPC_SERVICES)) {
            return EtcdError.NOT_FOR_LEARNERS.reject(call);
        }
        return next.startCall(call, metadata);
    }
}
