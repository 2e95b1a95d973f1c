package io.jangada.server.training;

import static com.google.protobuf.ByteString.copyFromUtf8;

import static io.jangada.server.training.TrainingClients.retry;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.authpb.Permission;
import io.jangada.api.etcdserverpb.AuthDisableRequest;
import io.jangada.api.etcdserverpb.AuthEnableRequest;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthGrpc.AuthBlockingStub;
import io.jangada.api.etcdserverpb.AuthRoleAddRequest;
import io.jangada.api.etcdserverpb.AuthRoleDeleteRequest;
import io.jangada.api.etcdserverpb.AuthRoleGetRequest;
import io.jangada.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcdserverpb.AuthRoleListRequest;
import io.jangada.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcdserverpb.AuthStatusRequest;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.jangada.api.etcdserverpb.AuthUserDeleteRequest;
import io.jangada.api.etcdserverpb.AuthUserGetRequest;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.jangada.api.etcdserverpb.AuthUserListRequest;
import io.jangada.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.ClusterGrpc.ClusterBlockingStub;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.DefragmentRequest;
import io.jangada.api.etcdserverpb.HashKVRequest;
import io.jangada.api.etcdserverpb.HashRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc.MaintenanceBlockingStub;
import io.jangada.api.etcdserverpb.Member;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.MemberPromoteRequest;
import io.jangada.api.etcdserverpb.MemberRemoveRequest;
import io.jangada.api.etcdserverpb.MemberUpdateRequest;
import io.jangada.api.etcdserverpb.MoveLeaderRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.jangadapb.ActivityGrpc;
import io.jangada.api.jangadapb.TopRequest;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The administrative calls in the {@link Training} run.
 *
 * @param members a plaintext channel to each voter
 */
record TrainingOperator(List<Channel> members) {
    private static final String ROOT = "root";
    private static final String USER = "user";
    private static final String ROLE = "role";
    private static final String PASSWORD = "password";
    private static final ByteString KEY = copyFromUtf8("key");

    private static final Set<Status.Code> REFUSALS =
            Set.of(
                    Status.Code.FAILED_PRECONDITION,
                    Status.Code.NOT_FOUND,
                    Status.Code.INVALID_ARGUMENT);

    /** With two calls in each, this passes the 200 after which the JVM profiles a method. */
    private static final int AUTHENTICATED_STEPS = 120;

    /** Serves a user with authentication on. No other client may run meanwhile. */
    void runWithAuthentication() {
        Channel member = members.getFirst();
        AuthBlockingStub auth = AuthGrpc.newBlockingStub(member);
        var permission = Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(KEY);
        addUser(auth, ROOT, ROOT);
        addUser(auth, USER, ROLE);
        change(() ->
                auth.userChangePassword(
                        AuthUserChangePasswordRequest.newBuilder()
                                .setName(USER)
                                .setPassword(PASSWORD)
                                .build()));
        change(() ->
                auth.roleGrantPermission(
                        AuthRoleGrantPermissionRequest.newBuilder()
                                .setName(ROLE)
                                .setPerm(permission)
                                .build()));
        call(() -> auth.authStatus(AuthStatusRequest.getDefaultInstance()));
        call(() -> auth.userList(AuthUserListRequest.getDefaultInstance()));
        call(() -> auth.userGet(AuthUserGetRequest.newBuilder().setName(USER).build()));
        call(() -> auth.roleList(AuthRoleListRequest.getDefaultInstance()));
        call(() -> auth.roleGet(AuthRoleGetRequest.newBuilder().setRole(ROLE).build()));
        change(() -> auth.authEnable(AuthEnableRequest.getDefaultInstance()));

        KVGrpc.KVBlockingStub kv =
                KVGrpc.newBlockingStub(member).withInterceptors(logIn(auth, USER));
        for (int i = 0; i < AUTHENTICATED_STEPS; i++) {
            call(() -> kv.put(PutRequest.newBuilder().setKey(KEY).setValue(KEY).build()));
            call(() -> kv.range(RangeRequest.newBuilder().setKey(KEY).build()));
        }

        AuthBlockingStub root = auth.withInterceptors(logIn(auth, ROOT));
        change(() -> root.authDisable(AuthDisableRequest.getDefaultInstance()));
        change(() ->
                auth.roleRevokePermission(
                        AuthRoleRevokePermissionRequest.newBuilder()
                                .setRole(ROLE)
                                .setKey(KEY)
                                .build()));
        change(() ->
                auth.userRevokeRole(
                        AuthUserRevokeRoleRequest.newBuilder()
                                .setName(USER)
                                .setRole(ROLE)
                                .build()));
        change(() -> auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(ROLE).build()));
        change(() -> auth.userDelete(AuthUserDeleteRequest.newBuilder().setName(USER).build()));
    }

    private static void addUser(AuthBlockingStub auth, String name, String role) {
        change(() ->
                auth.userAdd(
                        AuthUserAddRequest.newBuilder()
                                .setName(name)
                                .setPassword(PASSWORD)
                                .build()));
        change(() -> auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build()));
        change(() ->
                auth.userGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role).build()));
    }

    private static ClientInterceptor logIn(AuthBlockingStub auth, String name) {
        var login = AuthenticateRequest.newBuilder().setName(name).setPassword(PASSWORD).build();
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                call(() -> auth.authenticate(login)).getToken());
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /** Hashes, defragments, backs up and compacts the first member, and hands it the leadership. */
    void maintain(Path backup) {
        Channel member = members.getFirst();
        MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(member);
        call(() -> ActivityGrpc.newBlockingStub(member).top(TopRequest.getDefaultInstance()));
        call(() -> maintenance.hash(HashRequest.getDefaultInstance()));
        call(() -> maintenance.hashKV(HashKVRequest.getDefaultInstance()));
        call(() -> maintenance.defragment(DefragmentRequest.getDefaultInstance()));
        retry(() -> save(maintenance, backup));
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(member);
        retry(() -> compact(kv));
        long id =
                call(() -> maintenance.status(StatusRequest.getDefaultInstance()))
                        .getHeader()
                        .getMemberId();
        for (Channel each : members) {
            change(() ->
                    MaintenanceGrpc.newBlockingStub(each)
                            .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build()));
        }
    }

    /** Each attempt writes a revision of its own, which cannot be compacted yet. */
    private static void compact(KVGrpc.KVBlockingStub kv) {
        long revision =
                kv.put(PutRequest.newBuilder().setKey(KEY).build()).getHeader().getRevision();
        var _ =
                kv.compact(
                        CompactionRequest.newBuilder()
                                .setRevision(revision)
                                .setPhysical(true)
                                .build());
    }

    private static void save(MaintenanceBlockingStub maintenance, Path file) {
        try (OutputStream out = Files.newOutputStream(file)) {
            var blobs = maintenance.snapshot(SnapshotRequest.getDefaultInstance());
            while (blobs.hasNext()) {
                blobs.next().getBlob().writeTo(out);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Adds a learner, after another with the same URL has come and gone. */
    void addLearner(String url) {
        ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(members.getFirst());
        long id = call(() -> findOrAddLearner(cluster, url));
        change(() ->
                cluster.memberUpdate(
                        MemberUpdateRequest.newBuilder().setID(id).addPeerURLs(url).build()));
        change(() -> cluster.memberPromote(MemberPromoteRequest.newBuilder().setID(id).build()));
        change(() -> cluster.memberRemove(MemberRemoveRequest.newBuilder().setID(id).build()));
        call(() -> findOrAddLearner(cluster, url));
    }

    /** An attempt that has timed out may have added it. */
    private static long findOrAddLearner(ClusterBlockingStub cluster, String url) {
        var list = MemberListRequest.newBuilder().setLinearizable(true).build();
        for (Member member : cluster.memberList(list).getMembersList()) {
            if (member.getPeerURLsList().contains(url)) {
                return member.getID();
            }
        }
        var add = MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(true).build();
        return cluster.memberAdd(add).getMember().getID();
    }

    private static <T> T call(Supplier<T> request) {
        AtomicReference<T> response = new AtomicReference<>();
        retry(() -> response.set(request.get()));
        return Objects.requireNonNull(response.get());
    }

    /** Accepts a refusal, which also follows an attempt that has timed out but taken effect. */
    private static void change(Supplier<?> request) {
        retry(() -> {
            try {
                var _ = request.get();
            } catch (StatusRuntimeException failure) {
                if (!REFUSALS.contains(failure.getStatus().getCode())) {
                    throw failure;
                }
            }
        });
    }
}
