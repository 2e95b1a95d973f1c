package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleAddRequest;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.server.support.RawCalls;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A cluster of two in which a test stops the apply thread of a member. */
@Tag("long")
final class StalledApplyTest {
    private static final long TTL_SECONDS = 4;

    /** A read waits for the apply thread only behind an entry. */
    private static final PutRequest UNAPPLIED =
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

    private final List<TestMember> members = new ArrayList<>();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    private final Metadata token = new Metadata();
    private TestMember leader;
    private TestMember follower;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        List<Integer> ports = FreePorts.free(2);
        for (int i = 0; i < ports.size(); i++) {
            members.add(
                    TestMember.launch(
                            folder,
                            ports,
                            i,
                            "--heartbeat-interval=100",
                            "--election-timeout=2000",
                            "--bcrypt-cost=4"));
        }
        members.forEach(TestMember::awaitReady);
        StatusResponse first =
                MaintenanceGrpc.newBlockingStub(members.getFirst().channel())
                        .status(StatusRequest.getDefaultInstance());
        int leading = first.getLeader() == first.getHeader().getMemberId() ? 0 : 1;
        leader = members.get(leading);
        follower = members.get(1 - leading);
    }

    @AfterEach
    void stop() {
        resumed.complete(true);
        members.forEach(TestMember::close);
    }

    private void stall(TestMember member) {
        member.stallApply(resumed);
    }

    private void logInAsRoot() {
        leader.enableAuth();
        AuthenticateRequest login =
                AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build();
        token.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                AuthGrpc.newBlockingStub(leader.channel()).authenticate(login).getToken());
    }

    /** A keep-alive stream on which each renewal waits for its response. */
    private final class KeepAlive implements StreamObserver<LeaseKeepAliveResponse> {
        private final LinkedBlockingQueue<Object> responses = new LinkedBlockingQueue<>();
        private final StreamObserver<LeaseKeepAliveRequest> out;

        KeepAlive(TestMember at) {
            out =
                    LeaseGrpc.newStub(at.channel())
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                            .leaseKeepAlive(this);
        }

        void send(long id) {
            out.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        }

        void expect(long id, long seconds) throws InterruptedException {
            assertThat(responses.poll(60, TimeUnit.SECONDS)).isEqualTo(List.of(id, seconds));
        }

        void renew(long id) throws InterruptedException {
            send(id);
            expect(id, TTL_SECONDS);
        }

        @Override
        public void onNext(LeaseKeepAliveResponse response) {
            responses.add(List.of(response.getID(), response.getTTL()));
        }

        @Override
        public void onError(Throwable end) {
            responses.add(end);
        }

        @Override
        public void onCompleted() {}
    }

    @Test
    void tokenIsValidAtAMemberThatHasNotYetEnabledAuthentication() throws Exception {
        members.forEach(TestMember::awaitLatestClusterVersion);
        stall(follower);
        logInAsRoot();
        var kv = KVGrpc.newFutureStub(follower.channel());
        var written =
                kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                        .put(UNAPPLIED);
        // The member takes the calls of one connection in order.
        var _ =
                MaintenanceGrpc.newBlockingStub(follower.channel())
                        .status(StatusRequest.getDefaultInstance());
        resumed.complete(true);

        assertThat(written.get().getHeader().getRevision()).isEqualTo(2);
    }

    @Test
    void tokenOutlastsAChangeOfRolesThatItsReadWaitsFor() throws Exception {
        logInAsRoot();
        leader.commitWithoutApplying(new AuthCommand.AddRole("unrelated"), resumed);
        var kv =
                KVGrpc.newFutureStub(leader.channel())
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token));
        RangeRequest range = RangeRequest.newBuilder().setKey(UNAPPLIED.getKey()).build();
        var read = kv.range(range);
        // The member takes the calls of one connection in order.
        kv.range(range.toBuilder().setSerializable(true).build()).get();
        resumed.complete(true);

        assertThat(read.get().getCount()).isZero();
    }

    @Test
    void renewalsSucceedWhileApplyIsStalled() throws Exception {
        logInAsRoot();
        KeepAlive direct = new KeepAlive(leader);
        KeepAlive forwarded = new KeepAlive(follower);
        for (long id = 1; id <= 2; id++) {
            var _ =
                    LeaseGrpc.newBlockingStub(follower.channel())
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                            .leaseGrant(
                                    LeaseGrantRequest.newBuilder()
                                            .setID(id)
                                            .setTTL(TTL_SECONDS)
                                            .build());
        }
        direct.renew(1);
        forwarded.renew(2);
        members.forEach(this::stall);
        var _ =
                KVGrpc.newFutureStub(leader.channel())
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                        .put(UNAPPLIED);

        // The round of a lease that the leader does not know must not hold up the others.
        new KeepAlive(follower).send(99);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TTL_SECONDS + 1);
        while (System.nanoTime() - end < 0) {
            direct.renew(1);
            forwarded.renew(2);
        }
        resumed.complete(true);
        direct.renew(1);
        forwarded.renew(2);
    }

    @Test
    void unknownLeaseDoesNotDelayLaterResponsesOnItsStream() throws Exception {
        var _ =
                LeaseGrpc.newBlockingStub(leader.channel())
                        .leaseGrant(LeaseGrantRequest.newBuilder().setID(1).setTTL(600).build());
        KeepAlive stream = new KeepAlive(leader);
        stream.send(1);
        stream.expect(1, 600);
        stall(leader);
        var _ = KVGrpc.newBlockingStub(follower.channel()).put(UNAPPLIED);
        stream.send(99);
        Object response = null;
        while (response == null) {
            stream.send(1);
            response = stream.responses.poll(100, TimeUnit.MILLISECONDS);
        }
        assertThat(response).isEqualTo(List.of(1L, 600L));
    }

    @Test
    void laggingMemberDoesNotMissThatAuthenticationWasEnabled() {
        stall(follower);
        leader.enableAuth();
        for (MethodDescriptor<?, ?> method :
                List.of(
                        MaintenanceGrpc.getDefragmentMethod(),
                        MaintenanceGrpc.getDowngradeMethod())) {
            Status end =
                    RawCalls.grpc(
                                    follower.channel(),
                                    method.getFullMethodName(),
                                    token,
                                    Empty.getDefaultInstance())
                            .join();
            assertThat(end.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void laggingMemberDoesNotActOnATokenWhosePasswordWasChanged() {
        logInAsRoot();
        var interceptor = MetadataUtils.newAttachHeadersInterceptor(token);
        RangeRequest any = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        var _ = KVGrpc.newBlockingStub(follower.channel()).withInterceptors(interceptor).range(any);
        stall(follower);
        var _ =
                AuthGrpc.newBlockingStub(leader.channel())
                        .withInterceptors(interceptor)
                        .userChangePassword(
                                AuthUserChangePasswordRequest.newBuilder()
                                        .setName("root")
                                        .setPassword("new")
                                        .build());

        CompletableFuture<Status> added =
                RawCalls.grpc(
                        follower.channel(),
                        AuthGrpc.getRoleAddMethod().getFullMethodName(),
                        token,
                        AuthRoleAddRequest.newBuilder().setName("late").build());
        // A round trip after that call.
        var _ =
                MaintenanceGrpc.newBlockingStub(follower.channel())
                        .withInterceptors(interceptor)
                        .status(StatusRequest.getDefaultInstance());
        resumed.complete(true);
        assertThat(added.join().getCode())
                .isIn(Status.Code.UNAUTHENTICATED, Status.Code.UNAVAILABLE);
    }
}
