package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.CallerSource;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.server.etcd.rpc.MethodRules.Trait;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.ConsoleSessions;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.LocalTokens;
import io.jangada.tls.Names;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import javax.net.ssl.SSLPeerUnverifiedException;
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

    /** The key under which a TLS session keeps its client's name, which is costly to parse. */
    private static final String COMMON_NAME = "io.jangada.commonName";

    /** The rest of a check that needs current users. It throws the status of a refused call. */
    interface AfterRead {
        void check(ReadOutcome outcome);
    }

    /**
     * Sets the call's caller, or throws its status. Returns null, unless the call must first wait
     * for a linearizable read.
     */
    @Nullable AfterRead identify(CallContext call, MethodRules rules) {
        String token = RequestHeaders.token(call.headers());
        if (token == null) {
            identifyByCertificate(call);
            return null;
        }
        if (auth.get().isEnabled() && LocalTokens.isLocal(token)) {
            return identifyByLocalToken(call, rules, token);
        }
        call.setCallerSource(() -> tokens.caller(token));
        if (tokens.caller(token) != null) {
            return null;
        }
        // A member that has not applied the login may not know either that authentication is on.
        // Status and health must not wait for that.
        if (tokens.isIssuedAfter(token, appliedIndex.getAsLong())
                && !(rules.is(Trait.ALWAYS_SERVED) && isOpen(rules))) {
            // A member that is cut off cannot tell whether the token is invalid.
            return outcome -> refuseIf(isTokenRejected(rules, token), outcome);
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
            String name = certificateAuth ? commonName(exchange.sslSession()) : "";
            return name.isEmpty() ? Caller.ANONYMOUS : Caller.unexpiring(name);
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

    /** Returns whether authentication is on, and nothing in the call names a user. */
    boolean lacksLogin(CallContext call) {
        String token = RequestHeaders.token(call.headers());
        boolean isKnown =
                token == null
                        ? certificateAuth && !commonName(call.sslSession()).isEmpty()
                        : tokens.caller(token) != null;
        return auth.get().isEnabled() && !isKnown;
    }

    /** Ties a long-lived call, whose caller is set, to the login that it has begun with. */
    void bindToLogin(ServiceCall call) {
        // Read first: a change after the token's check must show as a difference from this state.
        AuthStore.State users = auth.get().state();
        String token = RequestHeaders.token(call.headers());
        String user = call.caller().name();
        if (!user.isEmpty()) {
            BooleanSupplier signedOut =
                    token != null && ConsoleSessions.isSession(token)
                            ? tokens.sessions().hasEnded(token)
                            : () -> false;
            call.revokeWhen(new CallLogin(auth, users, user, token != null, signedOut)::check);
        }
    }

    private void identifyByCertificate(CallContext call) {
        if (certificateAuth && !call.headers().contains(RequestHeaders.GATEWAY_MARKER)) {
            String name = commonName(call.sslSession());
            if (!name.isEmpty()) {
                call.setCallerSource(() -> Caller.unexpiring(name));
            }
        }
    }

    /**
     * A local token is good for a backup, a hash, the status and the member list, and for a
     * serializable read while the member is not ready. Other calls need a new login, unless a full
     * disk rules out a better token. They then wait for a linearizable read, which shows whether
     * the password is current.
     */
    private @Nullable AfterRead identifyByLocalToken(
            CallContext call, MethodRules rules, String token) {
        CallerSource source = () -> tokens.local().caller(token, auth.get().state());
        boolean issuedHere = source.caller() != null;
        // A watch stream opens with any token too, but its create requests need a caller.
        boolean open = rules.is(Trait.OPEN) && !rules.takesStream();
        if (issuedHere && (open || rules.is(Trait.BACKUP_OR_HASH) || HeldCalls.isLocalRead(call))) {
            call.setCallerSource(source);
            return null;
        }
        if (issuedHere && diskFull.getAsBoolean()) {
            call.setCallerSource(source);
            return outcome ->
                    refuseIf(
                            outcome instanceof ReadOutcome.Refused || source.caller() == null,
                            outcome);
        }
        call.setCallerSource(() -> null);
        if (call.clientKind() == ClientKind.GO && rules.takesStream()) {
            // An invalid token would end its watches. After this it logs in and opens a new stream.
            throw Status.UNAVAILABLE
                    .withDescription("the token is from a login without a quorum")
                    .asRuntimeException();
        }
        if (issuedHere && isTokenRejected(rules, token)) {
            return outcome ->
                    refuseIf(true, outcome); // Another login helps only once there is a quorum.
        }
        return requireValid(rules, token);
    }

    private static void refuseIf(boolean refused, ReadOutcome outcome) {
        if (refused) {
            throw outcome instanceof ReadOutcome.Refused(Reason reason)
                    ? EtcdError.of(reason).exception()
                    : EtcdError.INVALID_TOKEN.exception();
        }
    }

    private @Nullable AfterRead requireValid(MethodRules rules, String token) {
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

    /**
     * Returns the common name in the client's certificate, or an empty string if it presented none.
     */
    public static String commonName(@Nullable SSLSession session) {
        if (session == null) {
            return "";
        }
        if (session.getValue(COMMON_NAME) instanceof String known) {
            return known;
        }
        try {
            String name = Names.common((X509Certificate) session.getPeerCertificates()[0]);
            session.putValue(COMMON_NAME, name);
            return name;
        } catch (SSLPeerUnverifiedException unknown) {
            return "";
        }
    }
}
