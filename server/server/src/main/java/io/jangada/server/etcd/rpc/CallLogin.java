package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.jangada.kv.auth.AuthStore;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The login that a long-lived call has begun with. Unlike its token, it outlasts the token's TTL
 * and the changes of other users. Thread-safe.
 */
final class CallLogin {
    private final Supplier<AuthStore> auth;
    private final String user;
    private final boolean byPassword;
    private final BooleanSupplier signedOut;

    /** Null if the login has no account to lose: a certificate's name need not be a user. */
    private final @Nullable String hash;

    /** Whether a token was accepted without a check, because authentication was disabled. */
    private final boolean unchecked;

    /**
     * @param start the users from before the caller was identified
     * @param byPassword false for a certificate, which a new password does not concern
     */
    CallLogin(
            Supplier<AuthStore> auth,
            AuthStore.State start,
            String user,
            boolean byPassword,
            BooleanSupplier signedOut) {
        AuthStore.User account = start.users().get(user);
        this.auth = auth;
        this.user = user;
        this.byPassword = byPassword;
        this.signedOut = signedOut;
        this.hash = account == null ? null : account.hash();
        this.unchecked = byPassword && !start.enabled();
    }

    /** Returns the status that ends the call, or null while the login lasts. */
    @Nullable Status check() {
        AuthStore.State now = auth.get().state();
        return signedOut.getAsBoolean() || (now.enabled() && !isValidIn(now))
                ? EtcdError.LOGIN_ENDED.status()
                : null;
    }

    private boolean isValidIn(AuthStore.State now) {
        if (byPassword) {
            return !unchecked && hash != null && AuthTokens.hasPassword(now, user, hash);
        }
        return hash == null || now.users().containsKey(user);
    }
}
