package io.jangada.server.etcd.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.frontend.call.CallContext;
import io.jangada.kv.Refusal;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * With {@code --status-requires-login}, serves the status, the member list and the alarms only to
 * users. They need no role.
 */
public record StatusLoginGate(Supplier<AuthStore> auth, boolean enabled, BooleanSupplier caughtUp)
        implements ServerInterceptor {
    static final Set<String> METHODS =
            Set.of(
                    "etcdserverpb.Cluster/MemberList",
                    "etcdserverpb.Maintenance/Alarm",
                    "etcdserverpb.Maintenance/Status");

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        boolean guarded =
                enabled && METHODS.contains(call.getMethodDescriptor().getFullMethodName());
        EtcdError refusal = guarded ? check(call) : null;
        return refusal == null ? next.startCall(call, metadata) : refusal.reject(call);
    }

    private @Nullable EtcdError check(ServerCall<?, ?> call) {
        // The entry that enables authentication may be among those that are not applied yet.
        boolean known = caughtUp.getAsBoolean() || !ReadinessGate.isAlwaysServed(call);
        AuthStore.State users = auth.get().state();
        if (!users.enabled()) {
            return known ? null : EtcdError.BEHIND;
        }
        Caller caller = CallContext.current().caller();
        if (caller.name().isEmpty()) {
            return EtcdError.of(Refusal.USER_EMPTY);
        }
        return caller.revision() < users.revision()
                ? EtcdError.of(Refusal.OLD_AUTH_REVISION)
                : null;
    }
}
