package io.jangada.server.etcd.auth;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.AuthenticateResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.log.UserText;
import io.jangada.frontend.memory.StateMemory.Use;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthStore;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.rpc.LocalFallback;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ReturningCalls;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.JwtTokens;
import io.jangada.server.etcd.state.StandbyGate;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/** Handles Authenticate calls: checks the password and issues a token. */
final class LoginHandler {
    private static final System.Logger LOG = System.getLogger(LoginHandler.class.getName());

    /** Far above any real name and password. A thousand waiting logins then take at most 64 MiB. */
    private static final int LOGIN_BYTES_MAX = 1 << 16;

    /** etcdctl gives a login only two seconds. */
    private static final long SOURCE_WAIT_MILLIS = 1000;

    private final RequestExecutor executor;
    private final Supplier<AuthStore> auth;
    private final AuthTokens tokens;
    private final PasswordHasher passwords;
    private final LocalFallback fallback;
    private final LoginBackoff backoff = new LoginBackoff(System::nanoTime);

    /** etcdctl gives a login only two seconds, so it is sent away just once. */
    private final ReturningCalls returningLogins = new ReturningCalls(2);

    LoginHandler(
            RequestExecutor executor,
            Supplier<AuthStore> auth,
            AuthTokens tokens,
            PasswordHasher passwords) {
        this.executor = executor;
        this.auth = auth;
        this.tokens = tokens;
        this.passwords = passwords;
        this.fallback = new LocalFallback(executor);
    }

    /** Called on the call's event loop. */
    void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> out) {
        if (request.getSerializedSize() > LOGIN_BYTES_MAX) {
            logFailure(
                    request.getName(),
                    CallContext.current().clientAddress(),
                    "the request is too large");
            out.onError(EtcdError.WRONG_PASSWORD.exception());
        } else {
            LoginAttempt login = new LoginAttempt(request, out);
            login.proceedAfter(login.delayNanos());
        }
    }

    private final class LoginAttempt {
        private final ServiceCall call = (ServiceCall) CallContext.current();
        private final InetAddress from = call.clientAddress();
        private final boolean hasAwaitedConnection = call.hasAwaitedConnection();
        private final String user;
        private final String password;
        private final StreamObserver<AuthenticateResponse> out;

        /**
         * Set after one delay. The attempt is then checked even if others have failed in the
         * meantime.
         */
        private volatile boolean waited;

        private LoginAttempt(
                AuthenticateRequest request, StreamObserver<AuthenticateResponse> out) {
            this.user = request.getName();
            this.password = request.getPassword();
            this.out = out;
        }

        /** Returns the delay as defined by {@link LoginBackoff#attempt}. */
        private long delayNanos() {
            return waited ? 0 : backoff.attempt(from, user);
        }

        private void proceedAfter(long delayNanos) {
            if (delayNanos < 0) {
                logFailure(user, from, "too many attempts");
                out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
            } else if (delayNanos > 0) {
                Future<?> _ = call.schedule(this::onDelayElapsed, delayNanos, TimeUnit.NANOSECONDS);
            } else {
                fallback.readOrFallBack(
                        call, this::authenticateWithQuorum, this::authenticateWithoutQuorum);
            }
        }

        /** A standby without its source goes by its own users, so that it can still be read. */
        private void authenticateWithQuorum() {
            Runnable check = () -> passwords.submit(call, () -> authenticate(/* hasRead= */ true));
            StandbyGate standby = executor.replica().standby();
            if (!standby.forwards()) {
                check.run();
            } else {
                var _ =
                        standby.forwarder()
                                .awaitUsers()
                                .orTimeout(SOURCE_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                                .whenComplete((_, _) -> call.execute(check));
            }
        }

        /**
         * The Go client logs in before each stream, and sends that to its next endpoint, which
         * would refuse this member's token. So it gets one only if it has no other endpoint.
         */
        private void authenticateWithoutQuorum() {
            if (call.clientKind() == ClientKind.GO
                    && !returningLogins.onArrival(call, user, hasAwaitedConnection)) {
                out.onError(EtcdError.BEHIND.exception());
            } else {
                passwords.submit(call, () -> authenticate(/* hasRead= */ false));
            }
        }

        private void onDelayElapsed() {
            waited = true;
            backoff.finishWaiting(from, user);
            proceedAfter(0);
        }

        /** Checks the password. Runs on a password thread. Without a quorum there was no read. */
        private void authenticate(boolean hasRead) {
            long delayNanos =
                    delayNanos(); // again, because many attempts may have started together
            if (delayNanos != 0) {
                proceedAfter(delayNanos);
                return;
            }
            AuthStore.State state = auth.get().state();
            StatusRuntimeException refusal = checkPassword(state);
            if (refusal != null) {
                // While a quorum may exist, its members know the current users better.
                boolean certain = hasRead || executor.replica().serving().isQuorumLost();
                throw certain ? refusal : EtcdError.BEHIND.exception();
            }
            if (call.transport().equals("console")) {
                respond(
                        tokens.sessions()
                                .open(executor.replica().self(), user, passwordHash(state, user)));
            } else if (!hasRead
                    || (tokens.jwt() == null && executor.replica().node().isDiskFull())) {
                // A simple token is a log entry, which a member with a full disk cannot propose.
                issueLocalToken(state);
            } else {
                issueToken(state);
            }
        }

        private void issueLocalToken(AuthStore.State state) {
            call.dismissClient(); // If it has other endpoints, its next login should go there.
            respond(tokens.local().issue(user, passwordHash(state, user)));
        }

        /**
         * Returns null if the password is right. Rejecting an unknown user takes as long as
         * rejecting a wrong password.
         */
        private @Nullable StatusRuntimeException checkPassword(AuthStore.State state) {
            if (!state.enabled()) {
                return EtcdError.AUTH_NOT_ENABLED.exception();
            }
            AuthStore.User known = state.users().get(user);
            if (known != null && known.hash().isEmpty()) {
                logFailure(user, from, "the user has no password");
                return Status.UNKNOWN
                        .withDescription(
                                "auth: authentication failed, password was given for no password"
                                        + " user")
                        .asRuntimeException();
            }
            if (passwords.matches(password, known == null ? null : known.hash())) {
                backoff.recordSuccess(from, user);
                return null;
            }
            backoff.recordFailure(from, user);
            logFailure(user, from, known == null ? "no such user" : "wrong password");
            return EtcdError.WRONG_PASSWORD.exception();
        }

        /**
         * Issues a token for the state in which the password was checked, because the password may
         * have changed since.
         */
        private void issueToken(AuthStore.State state) {
            JwtTokens signed = tokens.jwt();
            if (signed == null) {
                proposeLogin(passwordHash(state, user));
                return;
            }
            String token = signed.issue(user, state.revision());
            if (token == null) {
                throw Status.UNKNOWN
                        .withDescription("auth: token signing attempted with verify-only key")
                        .asRuntimeException();
            }
            respond(token);
        }

        /** Every member learns a simple token from the log. */
        private void proposeLogin(String checkedHash) {
            Bytes login = tokens.newLoginEntry(user);
            ObjLongConsumer<Result.Answer> onApplied =
                    (_, index) -> {
                        if (AuthTokens.hasPassword(auth.get().state(), user, checkedHash)) {
                            respond(AuthTokens.token(login, index));
                        } else {
                            out.onError(
                                    EtcdError.WRONG_PASSWORD
                                            .exception()); // The password has changed.
                        }
                    };
            executor.newProposal(out::onError, onApplied)
                    .submit(login, Use.TOKENS, tokens.bytesNeededFor(user));
        }

        private void respond(String token) {
            executor.respond(out, AuthenticateResponse.newBuilder().setToken(token).build());
        }
    }

    private static void logFailure(String user, InetAddress from, String reason) {
        LOG.log(
                System.Logger.Level.WARNING,
                "authentication failed for user %s from %s: %s"
                        .formatted(UserText.quote(user), from.getHostAddress(), reason));
    }

    private static String passwordHash(AuthStore.State state, String user) {
        AuthStore.User known = state.users().get(user);
        return known == null ? "" : known.hash();
    }
}
