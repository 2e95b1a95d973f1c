package io.jangada.server.etcd.rpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.CallerSource;
import io.jangada.frontend.call.ClientKind;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.LocalTokens;
import io.jangada.tls.Names;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Identifies the caller by the call's token or, if client certificate authentication is on, by the
 * common name in the connection's certificate.
 *
 * @param certificateAuth whether the common name of a client's certificate is its user name
 * @param statusRequiresLogin whether only users get the status, the member list and the alarms
 * @param linearizableRead performs a linearizable read and passes the outcome to its argument, on
 *     any thread
 */
public record AuthenticationInterceptor(
        Supplier<AuthStore> auth,
        AuthTokens tokens,
        boolean certificateAuth,
        boolean statusRequiresLogin,
        Consumer<Consumer<ReadOutcome>> linearizableRead,
        BooleanSupplier diskFull)
        implements ServerInterceptor {
    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String BEARER = "Bearer ";

    /** The key under which a TLS session keeps its client's name, which is costly to parse. */
    private static final String COMMON_NAME = "io.jangada.commonName";

    /**
     * The methods that are served even with an invalid token, as in etcd. A watch stream rejects
     * each create request instead.
     */
    private static final Set<String> OPEN_METHODS =
            Set.of(
                    "etcdserverpb.Auth/Authenticate",
                    "etcdserverpb.Cluster/MemberList",
                    "etcdserverpb.Maintenance/Status",
                    "etcdserverpb.Watch/Watch",
                    "grpc.health.v1.Health/Check",
                    "grpc.health.v1.Health/List",
                    "grpc.health.v1.Health/Watch",
                    SessionInterceptor.CHECK);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        String token = token(metadata);
        CallContext context = CallContext.current();
        if (token == null && certificateAuth && !metadata.containsKey(CallContext.GATEWAY_MARKER)) {
            String name = commonName(context.sslSession());
            if (!name.isEmpty()) {
                context.setCallerSource(() -> new Caller(name, auth.get().revision()));
            }
        }
        if (token != null && LocalTokens.isLocal(token) && auth.get().isEnabled()) {
            return startWithLocalToken(call, metadata, next, token);
        }
        if (token != null) {
            context.setCallerSource(() -> tokens.caller(token));
            if (auth.get().isEnabled()
                    && tokens.caller(token) == null
                    && tokens.isAheadOfApplied(token)
                    && !ignoresToken(call)) {
                // A member that is cut off cannot tell whether the token is invalid.
                return startAfterRead(
                        call,
                        failure ->
                                isTokenRejected(call, token)
                                        ? orInvalidToken(failure).reject(call)
                                        : next.startCall(call, metadata));
            }
            return startIfTokenValid(call, metadata, next, token);
        }
        return next.startCall(call, metadata);
    }

    /**
     * A local token is good for a backup, a hash, the status and the member list, and for a
     * serializable read while the member is not ready. Other calls need a new login, unless a full
     * disk rules out a better token. They then wait for a linearizable read, which shows whether
     * the password is current.
     */
    private <Q, A> ServerCall.Listener<Q> startWithLocalToken(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next, String token) {
        CallContext context = CallContext.current();
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        CallerSource source = () -> tokens.local().caller(token, auth.get().state());
        boolean issuedHere = source.caller() != null;
        if (issuedHere
                && (LocalFallback.isBackupOrHash(method.getFullMethodName())
                        || isOpenByDefault(method)
                        || ClientSteering.isLocalRead(context))) {
            context.setCallerSource(source);
            return next.startCall(call, metadata);
        }
        if (issuedHere && diskFull.getAsBoolean()) {
            context.setCallerSource(source);
            return startAfterRead(
                    call,
                    failure ->
                            failure != null || source.caller() == null
                                    ? orInvalidToken(failure).reject(call)
                                    : next.startCall(call, metadata));
        }
        context.setCallerSource(() -> null);
        if (context.clientKind() == ClientKind.GO && !method.getType().clientSendsOneMessage()) {
            // An invalid token would end its watches. After this it logs in and opens a new stream.
            return EtcdError.reject(
                    call,
                    Status.UNAVAILABLE.withDescription(
                            "the token is from a login without a quorum"));
        }
        if (!issuedHere || !isTokenRejected(call, token)) {
            return startIfTokenValid(call, metadata, next, token);
        }
        // Another login helps only once there is a quorum.
        return startAfterRead(call, failure -> orInvalidToken(failure).reject(call));
    }

    /** A watch stream opens with any token too, but its create requests need a caller. */
    private static boolean isOpenByDefault(MethodDescriptor<?, ?> method) {
        return OPEN_METHODS.contains(method.getFullMethodName())
                && method.getType().clientSendsOneMessage();
    }

    /** Holds the call for a linearizable read. {@code start} receives its failure, or null. */
    private <Q> ServerCall.Listener<Q> startAfterRead(
            ServerCall<Q, ?> call, Function<@Nullable Reason, ServerCall.Listener<Q>> start) {
        CallContext context = CallContext.current();
        HeldCall<Q> held = new HeldCall<>(call);
        Consumer<ReadOutcome> resume =
                outcome -> {
                    Reason failure = outcome instanceof ReadOutcome.Refused(var why) ? why : null;
                    context.execute(() -> held.resume(() -> start.apply(failure)));
                };
        context.submitToNode(() -> linearizableRead.accept(resume));
        return held;
    }

    private static EtcdError orInvalidToken(@Nullable Reason readFailure) {
        return readFailure == null ? EtcdError.INVALID_TOKEN : EtcdError.of(readFailure);
    }

    private <Q, A> ServerCall.Listener<Q> startIfTokenValid(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next, String token) {
        return isTokenRejected(call, token)
                ? EtcdError.INVALID_TOKEN.reject(call)
                : next.startCall(call, metadata);
    }

    /** Status and health must not wait for a login that this member has not applied. */
    private boolean ignoresToken(ServerCall<?, ?> call) {
        return ReadinessGate.isAlwaysServed(call) && isOpen(call);
    }

    private boolean isOpen(ServerCall<?, ?> call) {
        String method = call.getMethodDescriptor().getFullMethodName();
        return OPEN_METHODS.contains(method)
                && !(statusRequiresLogin && StatusLoginGate.METHODS.contains(method));
    }

    private boolean isTokenRejected(ServerCall<?, ?> call, String token) {
        return auth.get().isEnabled() && tokens.caller(token) == null && !isOpen(call);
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

    static @Nullable String token(Metadata metadata) {
        String token = metadata.get(TOKEN);
        if (token != null) {
            return token;
        }
        String text = metadata.get(AUTHORIZATION);
        return text != null && text.startsWith(BEARER) ? text.substring(BEARER.length()) : text;
    }
}
