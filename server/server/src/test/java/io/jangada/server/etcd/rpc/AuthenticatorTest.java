package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.support.FakeCallContext;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tokens on a member that has not yet applied a login made through another member. */
final class AuthenticatorTest {
    private final AuthStore auth = new AuthStore(AuthStore.State.INITIAL);
    private final AuthTokens tokens = new AuthTokens(() -> auth, null, Duration.ofMinutes(5));
    private boolean diskFull;
    private long applied;
    private final Authenticator authenticator =
            new Authenticator(() -> auth, tokens, false, false, () -> diskFull, () -> applied);
    private @Nullable EtcdError readError;

    AuthenticatorTest() {
        for (AuthCommand command :
                List.of(
                        new AuthCommand.AddUser("root", "hash"),
                        new AuthCommand.AddRole("root"),
                        new AuthCommand.GrantRole("root", "root"),
                        new AuthCommand.Enable())) {
            assertThat(auth.apply(command)).isNull();
        }
    }

    /**
     * Returns the caller's name or the call's status code. {@code duringRead} runs if the call
     * waits.
     */
    private String callWithToken(String token, Runnable duringRead) {
        CallContext call = new FakeCallContext();
        call.headers()
                .add(RequestHeaders.TOKEN, "an earlier token")
                .add(RequestHeaders.TOKEN, token);
        try {
            var recheck = authenticator.identify(call, MethodRules.of(KVGrpc.getRangeMethod()));
            if (recheck != null) {
                duringRead.run();
                recheck.accept(readError);
            }
            return call.caller().name();
        } catch (StatusRuntimeException refused) {
            return refused.getStatus().getCode().name();
        }
    }

    @Test
    void waitsForLoginThatIsNotAppliedYet() {
        Bytes login = tokens.newLoginEntry("root");
        assertThat(callWithToken(AuthTokens.token(login, 7), () -> tokens.applyLogin(login, 7)))
                .isEqualTo("root");
    }

    @Test
    void rejectsForgedTokenAtOnceOrAfterCatchingUp() {
        tokens.applyLogin(tokens.newLoginEntry("root"), 7);
        applied = 7;
        List<String> waited = new ArrayList<>();
        for (String forged : List.of("abcdefghijklmnop.7", "a", "abcdefghijklmnop.8")) {
            assertThat(callWithToken(forged, () -> waited.add(forged)))
                    .isEqualTo("UNAUTHENTICATED");
        }
        assertThat(waited).containsExactly("abcdefghijklmnop.8");
    }

    /** A member that has restarted since knows nothing of the login. */
    @Test
    void ignoresAnOldTokenAtOnceWhileAuthenticationIsDisabled() {
        assertThat(auth.apply(new AuthCommand.Disable())).isNull();
        applied = 8;
        String token = AuthTokens.token(tokens.newLoginEntry("root"), 7);
        assertThat(callWithToken(token, () -> fail("the call waits"))).isEmpty();
    }

    @Test
    void memberThatCannotCatchUpDoesNotCallANewTokenInvalid() {
        readError = EtcdError.TIMED_OUT;
        assertThat(callWithToken(AuthTokens.token(tokens.newLoginEntry("root"), 7), () -> {}))
                .isEqualTo("UNAVAILABLE");
    }

    @Test
    void localTokenReadsOnlyOnAFullDiskAndWithAConfirmedPassword() {
        String token = tokens.local().issue("root", "hash");
        assertThat(callWithToken(token, () -> {})).as("with room").isEqualTo("UNAUTHENTICATED");

        diskFull = true;
        readError = EtcdError.TIMED_OUT;
        assertThat(callWithToken(token, () -> {})).as("without a quorum").isEqualTo("UNAVAILABLE");

        readError = null;
        assertThat(callWithToken(token, () -> {})).isEqualTo("root");
        assertThat(
                        callWithToken(
                                token,
                                () -> auth.apply(new AuthCommand.ChangePassword("root", "new"))))
                .as("with an old password")
                .isEqualTo("UNAUTHENTICATED");
    }
}
