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
 * Restricts membership changes, backups and other maintenance calls to root. In strict mode, only
 * root may make any call but a health check until authentication is enabled.
 */
public record RootGate(Supplier<AuthStore> auth, boolean strict, BooleanSupplier caughtUp)
        implements ServerInterceptor {
    private static final String CLUSTER = "etcdserverpb.Cluster/";
    private static final String MAINTENANCE = "etcdserverpb.Maintenance/";

    private static final Set<String> ROOT_ONLY_METHODS =
            Set.of(
                    CLUSTER + "MemberAdd",
                    CLUSTER + "MemberRemove",
                    CLUSTER + "MemberUpdate",
                    CLUSTER + "MemberPromote",
                    "jangadapb.Admin/MemberReadmit",
                    "jangadapb.Activity/Top",
                    MAINTENANCE + "Defragment",
                    MAINTENANCE + "Hash",
                    MAINTENANCE + "HashKV",
                    MAINTENANCE + "Snapshot",
                    MAINTENANCE + "MoveLeader",
                    MAINTENANCE + "Downgrade");

    private static final String HEALTH = "grpc.health.v1.Health/";

    /** Whether only root may call {@code method} while authentication is enabled. */
    static boolean isRootOnly(String method) {
        return ROOT_ONLY_METHODS.contains(method);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        EtcdError refusal = check(method, CallContext.current().caller());
        if (refusal != null) {
            // Only these calls get here before the member has loaded its users.
            boolean known = caughtUp.getAsBoolean() || !ReadinessGate.isAlwaysServed(call);
            return (known ? refusal : EtcdError.BEHIND).reject(call);
        }
        return next.startCall(call, metadata);
    }

    private @Nullable EtcdError check(String method, Caller caller) {
        AuthStore authStore = auth.get();
        if (strict && !authStore.isEnabled() && !method.startsWith(HEALTH)) {
            return caller.name().equals(AuthStore.ROOT) ? null : EtcdError.PERMISSION_DENIED;
        }
        Refusal refusal = ROOT_ONLY_METHODS.contains(method) ? authStore.checkRoot(caller) : null;
        return refusal == null ? null : EtcdError.of(refusal);
    }
}
