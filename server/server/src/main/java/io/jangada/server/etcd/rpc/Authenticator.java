package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.server.etcd.rpc.MethodRules.Trait;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.ConsoleSessions;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.LocalTokens;
import io.jangada.tls.Names;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import javax.net.ssl.SSLSession;

/**
 * Identifies the caller by the call's token or, if client certificate authentication is on, by the
 * common name in the connection's certificate.
 *
 * @param certificateAuth whether the common name of a client's certificate is its user name
 * @param statusRequiresLogin whether only users get the status, the member list and the alarms
 */
public record Authenticator(
        Supplier<AuthStore> auth,
        AuthTokens tokens,
        boolean certificateAuth,
        boolean statusRequiresLogin,
        BooleanSupplier diskFull,
        LongSupplier appliedIndex) {

    /**
     * Sets the call's caller, or throws its status. Returns null, or the rest of the check if the
     * call must first wait for a linearizable read. That gets the error of the read, if any.
     */
    @Nullable Consumer<@Nullable EtcdError> identify(CallContext call, MethodRules rules) {
        String token = RequestHeaders.token(call.headers());
        if (token == null) {
            if (certificateAuth && !call.headers().contains(RequestHeaders.GATEWAY_MARKER)) {
                Caller caller = certified(call.sslSession());
                call.setCallerSource(() -> caller);
            }
            return null;
        }
        if (auth.get().isEnabled() && LocalTokens.isLocal(token)) {
            return identifyByLocalToken(call, rules, token);
        }
        Supplier<@Nullable Caller> source = tokens.resolve(token);
        call.setCallerSource(source);
        if (source.get() != null) {
            return null;
        }
        // A member that has not applied the login may not know either that authentication is on.
        // Status and health must not wait for that.
        if (tokens.isIssuedAfter(token, appliedIndex.getAsLong())
                && !(rules.is(Trait.ALWAYS_SERVED) && isOpen(rules))) {
            // A member that is cut off cannot tell whether the token is invalid.
            return readError -> refuseIf(isTokenRejected(rules, token), readError);
        }
        return requireValid(rules, token);
    }

    /**
     * Returns the sender of a plain HTTP request that is no call of the API.
     *
     * @throws io.grpc.StatusRuntimeException if its token is invalid
     */
    Caller identify(HttpExchange exchange) {
        String token = RequestHeaders.token(exchange.headers());
        if (token == null || !auth.get().isEnabled()) {
            return certified(exchange.sslSession());
        }
        Caller caller =
                LocalTokens.isLocal(token)
                        ? tokens.local().caller(token, auth.get().state())
                        : tokens.caller(token);
        if (caller == null) {
            throw EtcdError.INVALID_TOKEN.exception();
        }
        return caller;
    }

    /**
     * Ties a long-lived call, whose caller is set, to the login that it has begun with. Unlike its
     * token, that outlasts the token's TTL and the changes of other users.
     */
    void bindToLogin(ServiceCall call) {
        // Read first: a change after the token's check must show as a difference from this state.
        AuthStore.State start = auth.get().state();
        String token = RequestHeaders.token(call.headers());
        String user = call.caller().name();
        if (user.isEmpty()) {
            return;
        }
        Predicate<AuthStore.State> lasts = loginOf(user, token != null, start);
        BooleanSupplier signedOut =
                token != null && ConsoleSessions.isSession(token)
                        ? tokens.sessions().hasEnded(token)
                        : () -> false;
        call.revokeWhen(() -> {
            AuthStore.State now = auth.get().state();
            return signedOut.getAsBoolean() || (now.enabled() && !lasts.test(now))
                    ? EtcdError.LOGIN_ENDED.status()
                    : null;
        });
    }

    /** Returns a test of whether later users still allow a login that {@code start} has allowed. */
    private static Predicate<AuthStore.State> loginOf(
            String user, boolean byToken, AuthStore.State start) {
        AuthStore.User account = start.users().get(user);
        if (!byToken) {
            // A certificate's name need not be a user, and a new password does not concern it.
            return account == null ? _ -> true : now -> now.users().containsKey(user);
        }
        // While authentication was disabled, the token was accepted without a check.
        String hash = account != null && start.enabled() ? account.hash() : null;
        return now -> hash != null && AuthTokens.hasPassword(now, user, hash);
    }

    /**
     * A local token is good for a backup, a hash, the status and the member list, and for a
     * serializable read while the member is not ready. Other calls need a new login, unless a full
     * disk rules out a better token. They then wait for a linearizable read, which shows whether
     * the password is current.
     */
    private @Nullable Consumer<@Nullable EtcdError> identifyByLocalToken(
            CallContext call, MethodRules rules, String token) {
        Supplier<@Nullable Caller> source = () -> tokens.local().caller(token, auth.get().state());
        boolean issuedHere = source.get() != null;
        // A watch stream opens with any token too, but its create requests need a caller.
        boolean open = rules.is(Trait.OPEN) && !rules.takesStream();
        if (issuedHere && (open || rules.is(Trait.BACKUP_OR_HASH) || HeldCalls.isLocalRead(call))) {
            call.setCallerSource(source);
            return null;
        }
        if (issuedHere && diskFull.getAsBoolean()) {
            call.setCallerSource(source);
            return readError -> refuseIf(readError != null || source.get() == null, readError);
        }
        call.setCallerSource(() -> null);
        if (call.clientKind() == ClientKind.GO && rules.takesStream()) {
            // An invalid token would end its watches. After this it logs in and opens a new stream.
            throw Status.UNAVAILABLE
                    .withDescription("the token is from a login without a quorum")
                    .asRuntimeException();
        }
        if (issuedHere && isTokenRejected(rules, token)) {
            return readError ->
                    refuseIf(true, readError); // Another login helps only once there is a quorum.
        }
        return requireValid(rules, token);
    }

    private static void refuseIf(boolean refused, @Nullable EtcdError readError) {
        if (refused) {
            throw Objects.requireNonNullElse(readError, EtcdError.INVALID_TOKEN).exception();
        }
    }

    private @Nullable Consumer<@Nullable EtcdError> requireValid(MethodRules rules, String token) {
        if (isTokenRejected(rules, token)) {
            throw EtcdError.INVALID_TOKEN.exception();
        }
        return null;
    }

    private boolean isOpen(MethodRules rules) {
        return rules.is(Trait.OPEN) && !(statusRequiresLogin && rules.is(Trait.SHOWS_STATUS));
    }

    private boolean isTokenRejected(MethodRules rules, String token) {
        return auth.get().isEnabled() && tokens.caller(token) == null && !isOpen(rules);
    }

    private Caller certified(@Nullable SSLSession session) {
        String name = certificateAuth ? Names.ofPeer(session) : "";
        return name.isEmpty() ? Caller.ANONYMOUS : Caller.unexpiring(name);
    }
}
