package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.support.FakeCallContext;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Tokens on a member that has not yet applied a login made through another member. */
final class AuthenticationInterceptorTest {
    private final AuthStore auth = new AuthStore(AuthStore.State.INITIAL);
    private final AuthTokens tokens = new AuthTokens(() -> auth, null, Duration.ofMinutes(5));
    private final ArrayDeque<Consumer<ReadOutcome>> pendingReads = new ArrayDeque<>();
    private boolean diskFull;
    private final AuthenticationInterceptor authentication =
            new AuthenticationInterceptor(
                    () -> auth, tokens, false, false, pendingReads::add, () -> diskFull);
    private final FakeServerCall call = new FakeServerCall();
    private ReadOutcome read = new ReadOutcome.Ready(7);

    /** The events that the service received, starting with the caller's name. */
    private final List<String> serviceEvents = new ArrayList<>();

    AuthenticationInterceptorTest() {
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
     * Makes a call, runs {@code meanwhile}, completes any read that the call waits for, and returns
     * when the call has been resumed.
     */
    private void callWithToken(String token, Runnable meanwhile) throws Exception {
        CallContext context = new FakeCallContext();
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        ServerCallHandler<RangeRequest, RangeResponse> service =
                (_, _) -> {
                    serviceEvents.add(context.caller().name());
                    return new RecordingListener();
                };
        Runnable start = () -> authentication.interceptCall(call, metadata, service).onReady();
        context.eventLoop().submit(() -> context.runInContext(start)).get(20, TimeUnit.SECONDS);
        meanwhile.run();
        while (!pendingReads.isEmpty()) {
            pendingReads.remove().accept(read);
        }
        context.eventLoop().submit(() -> {}).get(20, TimeUnit.SECONDS);
    }

    @Test
    void waitsForLoginThatIsNotAppliedYet() throws Exception {
        Bytes login = tokens.newLoginEntry("root");
        callWithToken(
                AuthTokens.token(login, 7),
                () -> {
                    assertThat(serviceEvents).isEmpty();
                    tokens.applyLogin(login, 7);
                });
        assertThat(serviceEvents).containsExactly("root", "ready");
        assertThat(call.closeStatus).isNull();
    }

    @Test
    void rejectsForgedTokenAtOnceOrAfterCatchingUp() throws Exception {
        tokens.applyLogin(tokens.newLoginEntry("root"), 7);
        for (String forged : List.of("abcdefghijklmnop.7", "a", "abcdefghijklmnop.8")) {
            call.closeStatus = null;
            callWithToken(
                    forged,
                    () -> assertThat(call.closeStatus == null).isEqualTo(forged.endsWith("8")));
            assertThat(call.closeStatus)
                    .isNotNull()
                    .extracting(Status::getCode)
                    .isEqualTo(Status.Code.UNAUTHENTICATED);
        }
        assertThat(serviceEvents).isEmpty();
    }

    @Test
    void memberThatCannotCatchUpDoesNotCallANewTokenInvalid() throws Exception {
        read = new ReadOutcome.Refused(Reason.TIMED_OUT);
        callWithToken(AuthTokens.token(tokens.newLoginEntry("root"), 7), () -> {});
        assertThat(call.closeStatus)
                .isNotNull()
                .extracting(Status::getCode)
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(serviceEvents).isEmpty();
    }

    @Test
    void localTokenReadsOnlyOnAFullDiskAndWithAConfirmedPassword() throws Exception {
        String token = tokens.local().issue("root", "hash");
        callWithToken(token, () -> {});
        assertThat(serviceEvents).as("with room").isEmpty();

        diskFull = true;
        read = new ReadOutcome.Refused(Reason.TIMED_OUT);
        callWithToken(token, () -> {});
        assertThat(serviceEvents).as("without a quorum").isEmpty();

        read = new ReadOutcome.Ready(7);
        callWithToken(token, () -> {});
        assertThat(serviceEvents).containsExactly("root", "ready");

        serviceEvents.clear();
        callWithToken(token, () -> auth.apply(new AuthCommand.ChangePassword("root", "new")));
        assertThat(serviceEvents).as("with an old password").isEmpty();
    }

    private final class RecordingListener extends ServerCall.Listener<RangeRequest> {
        @Override
        public void onReady() {
            serviceEvents.add("ready");
        }
    }

    private static final class FakeServerCall extends ServerCall<RangeRequest, RangeResponse> {
        private volatile @Nullable Status closeStatus;

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(RangeResponse message) {}

        @Override
        public void close(Status status, Metadata trailers) {
            closeStatus = status;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<RangeRequest, RangeResponse> getMethodDescriptor() {
            return KVGrpc.getRangeMethod();
        }
    }
}
