package io.jangada.server.etcd.rpc;

import io.jangada.kv.Refusal;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.server.etcd.rpc.MethodRules.Trait;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Checks that the caller may use a method. The services check the permissions for keys.
 *
 * @param strict whether only root may make any call but a health check until authentication is
 *     enabled
 * @param statusRequiresLogin whether only users get the status, the member list and the alarms.
 *     They need no role
 */
public record MethodPermissions(
        Supplier<AuthStore> auth,
        boolean strict,
        boolean statusRequiresLogin,
        BooleanSupplier caughtUp) {
    /** Throws the call's status if {@code caller} may not make it. */
    void check(Caller caller, MethodRules rules) {
        if (statusRequiresLogin && rules.is(Trait.SHOWS_STATUS)) {
            checkLogin(caller);
        }
        EtcdError refusal = checkRoot(caller, rules);
        if (refusal != null) {
            throw (knowsUsers(rules) ? refusal : EtcdError.BEHIND).exception();
        }
    }

    /** Only calls that are always served get here before the member has loaded its users. */
    private boolean knowsUsers(MethodRules rules) {
        return caughtUp.getAsBoolean() || !rules.is(Trait.ALWAYS_SERVED);
    }

    private void checkLogin(Caller caller) {
        AuthStore.State users = auth.get().state();
        if (users.enabled() && caller.name().isEmpty()) {
            throw EtcdError.of(Refusal.USER_EMPTY).exception();
        }
        if (users.enabled() && caller.revision() < users.revision()) {
            throw EtcdError.of(Refusal.OLD_AUTH_REVISION).exception();
        }
    }

    /** Returns whether the call is only for root because authentication is not enabled yet. */
    boolean isLockedDown(MethodRules rules) {
        return strict && !auth.get().isEnabled() && !rules.is(Trait.HEALTH);
    }

    private @Nullable EtcdError checkRoot(Caller caller, MethodRules rules) {
        if (isLockedDown(rules)) {
            return caller.name().equals(AuthStore.ROOT) ? null : EtcdError.PERMISSION_DENIED;
        }
        Refusal refusal = rules.isRootOnly() ? auth.get().checkRoot(caller) : null;
        return refusal == null ? null : EtcdError.of(refusal);
    }
}
