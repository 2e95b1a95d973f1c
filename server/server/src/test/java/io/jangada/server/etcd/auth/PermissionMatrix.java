package io.jangada.server.etcd.auth;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.api.authpb.Permission;
import io.jangada.api.authpb.UserAddOptions;
import io.jangada.api.etcdserverpb.AlarmRequest;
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
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.DefragmentRequest;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.DowngradeRequest;
import io.jangada.api.etcdserverpb.HashKVRequest;
import io.jangada.api.etcdserverpb.HashRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.KVGrpc.KVBlockingStub;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseGrpc.LeaseBlockingStub;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.LeaseLeasesRequest;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc.MaintenanceBlockingStub;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.MemberPromoteRequest;
import io.jangada.api.etcdserverpb.MemberRemoveRequest;
import io.jangada.api.etcdserverpb.MemberUpdateRequest;
import io.jangada.api.etcdserverpb.MoveLeaderRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.ElectionGrpc.ElectionBlockingStub;
import io.jangada.api.v3electionpb.LeaderRequest;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Makes every API call as every kind of user, and records the responses. The users are root, a
 * reader and a writer of the keys from a to c, a user without a role ("idle"), an anonymous client
 * ("nobody"), and a client with a forged token.
 */
public final class PermissionMatrix {
    private static final String PASSWORD = "password";

    /** Root comes last, because all its calls succeed and change the state. */
    private static final List<String> USERS =
            List.of("nobody", "forged", "idle", "reader", "writer", "root");

    /**
     * The name of the RangeStream call (etcd 3.7 and later), to which the range end is appended.
     */
    static final String STREAM = "stream all of a to ";

    static final long LEASE_OF_A = 0xa;
    private static final long LEASE_OF_Z = 0xf;
    private static final long UNKNOWN_MEMBER = 1;

    private final Channel channel;
    private final String peerUrl;
    private final Map<String, String> responses = new LinkedHashMap<>();
    private String user = "";

    /**
     * Creates the caller for one user.
     *
     * @param peerUrl the peer URL of the cluster's only member
     */
    private PermissionMatrix(Channel channel, String peerUrl) {
        this.channel = channel;
        this.peerUrl = peerUrl;
    }

    /** Returns "OK", or the status code and message, by user and call. Users present tokens. */
    public static Map<String, String> collect(Channel server) throws Exception {
        return collect(server, user -> byToken(server, user));
    }

    /**
     * Returns the same with a given channel for each user; {@code server} is used for the set-up.
     */
    public static Map<String, String> collect(
            Channel server, Function<String, Channel> channelOfUser) throws Exception {
        String peerUrl =
                ClusterGrpc.newBlockingStub(server)
                        .memberList(MemberListRequest.getDefaultInstance())
                        .getMembers(0)
                        .getPeerURLs(0);
        PermissionMatrix before = new PermissionMatrix(server, peerUrl);
        before.user = "before auth is enabled";
        before.getRole("root");
        Map<String, String> all = new LinkedHashMap<>(before.responses);
        prepare(server);
        for (String user : USERS) {
            PermissionMatrix calls = new PermissionMatrix(channelOfUser.apply(user), peerUrl);
            calls.user = user;
            calls.callKv();
            calls.callLease();
            LockPermissionCalls.callAll(calls, calls.channel);
            calls.callClusterAndMaintenance();
            calls.callAuth();
            all.putAll(calls.responses);
        }
        return all;
    }

    static Channel byToken(Channel server, String user) {
        Metadata headers = new Metadata();
        Metadata.Key<String> token = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
        if (user.equals("forged")) {
            headers.put(token, "abcdefghijklmnop.7");
        } else if (!user.equals("nobody")) {
            headers.put(token, token(server, user, PASSWORD));
        }
        return ClientInterceptors.intercept(
                server, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    public static String token(Channel server, String user, String password) {
        return AuthGrpc.newBlockingStub(server)
                .authenticate(
                        AuthenticateRequest.newBuilder()
                                .setName(user)
                                .setPassword(password)
                                .build())
                .getToken();
    }

    private static void prepare(Channel server) {
        KVBlockingStub kv = KVGrpc.newBlockingStub(server);
        LeaseBlockingStub lease = LeaseGrpc.newBlockingStub(server);
        for (Map.Entry<String, Long> each : Map.of("a", LEASE_OF_A, "z", LEASE_OF_Z).entrySet()) {
            var _ =
                    lease.leaseGrant(
                            LeaseGrantRequest.newBuilder()
                                    .setID(each.getValue())
                                    .setTTL(600)
                                    .build());
            var _ = kv.put(put(each.getKey()).setLease(each.getValue()).build());
        }
        var _ = kv.put(put(LockPermissionCalls.ELECTION_WITH_LEADER + "/1").build());
        AuthBlockingStub auth = AuthGrpc.newBlockingStub(server);
        for (String name : List.of("root", "reader", "writer", "idle")) {
            var _ =
                    auth.userAdd(
                            AuthUserAddRequest.newBuilder()
                                    .setName(name)
                                    .setPassword(PASSWORD)
                                    .build());
        }
        for (String role : List.of("root", "reader", "writer")) {
            var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
            var _ =
                    auth.userGrantRole(
                            AuthUserGrantRoleRequest.newBuilder()
                                    .setUser(role)
                                    .setRole(role)
                                    .build());
        }
        var _ = auth.roleGrantPermission(grant("reader", Permission.Type.READ));
        var _ = auth.roleGrantPermission(grant("writer", Permission.Type.WRITE));
        var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    private static AuthRoleGrantPermissionRequest grant(String role, Permission.Type type) {
        return AuthRoleGrantPermissionRequest.newBuilder()
                .setName(role)
                .setPerm(
                        Permission.newBuilder()
                                .setPermType(type)
                                .setKey(text("a"))
                                .setRangeEnd(text("c")))
                .build();
    }

    static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static PutRequest.Builder put(String key) {
        return PutRequest.newBuilder().setKey(text(key)).setValue(text("1"));
    }

    private static RangeRequest.Builder range(String key) {
        return RangeRequest.newBuilder().setKey(text(key));
    }

    interface Call {
        Object run() throws Exception;
    }

    void call(String name, Call call) throws Exception {
        String response;
        try {
            response = call.run() instanceof String text ? text : "OK";
        } catch (StatusRuntimeException | ExecutionException refused) {
            Status status = Status.fromThrowable(refused);
            response = status.getCode() + ": " + status.getDescription();
        }
        responses.put(user + ": " + name, response);
    }

    private void callKv() throws Exception {
        KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
        ElectionBlockingStub elections = ElectionGrpc.newBlockingStub(channel);
        call("get a", () -> kv.range(range("a").build()));
        call("get a of the member's own", () -> kv.range(range("a").setSerializable(true).build()));
        call("get all of a to c", () -> kv.range(range("a").setRangeEnd(text("c")).build()));
        call("get more than a to c", () -> kv.range(range("a").setRangeEnd(text("d")).build()));
        for (String end : List.of("c", "d")) {
            RangeRequest all = range("a").setRangeEnd(text(end)).build();
            call(STREAM + end, () -> kv.rangeStream(all).next());
        }
        call("get z", () -> kv.range(range("z").build()));
        call("put b", () -> kv.put(put("b").build()));
        call("put b with prev_kv", () -> kv.put(put("b").setPrevKv(true).build()));
        call("put b with the lease of a", () -> kv.put(put("b").setLease(LEASE_OF_A).build()));
        call("put b with the lease of z", () -> kv.put(put("b").setLease(LEASE_OF_Z).build()));
        call("put z", () -> kv.put(put("z").setIgnoreLease(true).build()));
        DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(text("b")).build();
        call("delete b", () -> kv.deleteRange(delete));
        call(
                "delete b with prev_kv",
                () -> kv.deleteRange(delete.toBuilder().setPrevKv(true).build()));
        for (String key : List.of("a", "z")) {
            TxnRequest.Builder compared =
                    TxnRequest.newBuilder()
                            .addCompare(Compare.newBuilder().setKey(text(key)).setVersion(9));
            RequestOp get = RequestOp.newBuilder().setRequestRange(range("a")).build();
            RequestOp put = RequestOp.newBuilder().setRequestPut(put("b")).build();
            call("compare " + key, () -> kv.txn(compared.build()));
            call(
                    "compare " + key + " and get a",
                    () -> kv.txn(compared.clone().addFailure(get).build()));
            call(
                    "compare " + key + " and put b",
                    () -> kv.txn(compared.clone().addSuccess(put).build()));
            call("watch " + key, () -> watch(key));
            LeaderRequest under = LeaderRequest.newBuilder().setName(text(key)).build();
            call("get the leader of " + key, () -> elections.leader(under));
        }
        call("compact", () -> kv.compact(CompactionRequest.newBuilder().setRevision(2).build()));
    }

    /** Returns "OK", or the reason with which the first response cancels the watch. */
    private String watch(String key) throws Exception {
        CompletableFuture<WatchResponse> first = new CompletableFuture<>();
        StreamObserver<WatchRequest> stream =
                WatchGrpc.newStub(channel).watch(new FirstResponse<>(first));
        stream.onNext(
                WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(text(key)))
                        .build());
        WatchResponse created = first.get(30, TimeUnit.SECONDS);
        stream.onCompleted();
        return created.getCanceled()
                ? "watch " + created.getWatchId() + ": " + created.getCancelReason()
                : "OK";
    }

    private record FirstResponse<T>(CompletableFuture<T> response) implements StreamObserver<T> {
        @Override
        public void onNext(T message) {
            response.complete(message);
        }

        @Override
        public void onError(Throwable failure) {
            response.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
    }

    private void callLease() throws Exception {
        LeaseBlockingStub lease = LeaseGrpc.newBlockingStub(channel);
        call("grant", () -> lease.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()));
        call("leases", () -> lease.leaseLeases(LeaseLeasesRequest.getDefaultInstance()));
        for (long id : new long[] {LEASE_OF_A, LEASE_OF_Z}) {
            String which = id == LEASE_OF_A ? "a" : "z";
            call(
                    "TTL of the lease of " + which,
                    () ->
                            lease.leaseTimeToLive(
                                    LeaseTimeToLiveRequest.newBuilder().setID(id).build()));
            call(
                    "keys of the lease of " + which,
                    () ->
                            lease.leaseTimeToLive(
                                    LeaseTimeToLiveRequest.newBuilder()
                                            .setID(id)
                                            .setKeys(true)
                                            .build()));
            call("renew the lease of " + which, () -> renew(id));
        }
        call(
                "revoke the lease of z",
                () -> lease.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(LEASE_OF_Z).build()));
    }

    private LeaseKeepAliveResponse renew(long id) throws Exception {
        CompletableFuture<LeaseKeepAliveResponse> first = new CompletableFuture<>();
        StreamObserver<LeaseKeepAliveRequest> stream =
                LeaseGrpc.newStub(channel).leaseKeepAlive(new FirstResponse<>(first));
        stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        LeaseKeepAliveResponse renewed = first.get(30, TimeUnit.SECONDS);
        stream.onCompleted();
        return renewed;
    }

    private void callClusterAndMaintenance() throws Exception {
        ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(channel);
        call("members", () -> cluster.memberList(MemberListRequest.getDefaultInstance()));
        // The peer URL is in use already, so the call changes nothing.
        MemberAddRequest add =
                MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(true).build();
        call("add a member", () -> cluster.memberAdd(add));
        call(
                "remove a member",
                () ->
                        cluster.memberRemove(
                                MemberRemoveRequest.newBuilder().setID(UNKNOWN_MEMBER).build()));
        call(
                "move a member",
                () ->
                        cluster.memberUpdate(
                                MemberUpdateRequest.newBuilder()
                                        .setID(UNKNOWN_MEMBER)
                                        .addPeerURLs("http://127.0.0.1:7")
                                        .build()));
        call(
                "promote a member",
                () ->
                        cluster.memberPromote(
                                MemberPromoteRequest.newBuilder().setID(UNKNOWN_MEMBER).build()));
        MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(channel);
        call("status", () -> maintenance.status(StatusRequest.getDefaultInstance()));
        call("alarms", () -> maintenance.alarm(AlarmRequest.getDefaultInstance()));
        AlarmRequest end =
                AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).build();
        call("disarm an alarm", () -> maintenance.alarm(end));
        call("defragment", () -> maintenance.defragment(DefragmentRequest.getDefaultInstance()));
        call("downgrade", () -> maintenance.downgrade(DowngradeRequest.getDefaultInstance()));
        call("hash", () -> maintenance.hash(HashRequest.getDefaultInstance()));
        call("hash of keys", () -> maintenance.hashKV(HashKVRequest.getDefaultInstance()));
        call("snapshot", () -> maintenance.snapshot(SnapshotRequest.getDefaultInstance()).next());
        call(
                "move the leader",
                () ->
                        maintenance.moveLeader(
                                MoveLeaderRequest.newBuilder()
                                        .setTargetID(UNKNOWN_MEMBER)
                                        .build()));
    }

    private void callAuth() throws Exception {
        AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
        call("enable", () -> auth.authEnable(AuthEnableRequest.getDefaultInstance()));
        call("auth status", () -> auth.authStatus(AuthStatusRequest.getDefaultInstance()));
        for (String name : List.of("reader", "writer")) {
            call(
                    "get user " + name,
                    () -> auth.userGet(AuthUserGetRequest.newBuilder().setName(name).build()));
            getRole(name);
        }
        call("users", () -> auth.userList(AuthUserListRequest.getDefaultInstance()));
        call("roles", () -> auth.roleList(AuthRoleListRequest.getDefaultInstance()));
        call(
                "add a user",
                () ->
                        auth.userAdd(
                                AuthUserAddRequest.newBuilder()
                                        .setName("new")
                                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                                        .build()));
        call(
                "add a role",
                () -> auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("new").build()));
        changePassword(auth, "idle", "other");
        changePassword(auth, "new", "one");
        call("log in as a user without a password", () -> token(channel, "new", "one"));
        call(
                "grant a role",
                () ->
                        auth.userGrantRole(
                                AuthUserGrantRoleRequest.newBuilder()
                                        .setUser("new")
                                        .setRole("new")
                                        .build()));
        callRoleChanges(auth);
        call(
                "delete a user",
                () -> auth.userDelete(AuthUserDeleteRequest.newBuilder().setName("new").build()));
        call(
                "delete root",
                () -> auth.userDelete(AuthUserDeleteRequest.newBuilder().setName("root").build()));
        call(
                "log in with a wrong password",
                () ->
                        auth.authenticate(
                                AuthenticateRequest.newBuilder()
                                        .setName("reader")
                                        .setPassword("wrong")
                                        .build()));
        // This comes last, because it succeeds for root.
        call("disable", () -> auth.authDisable(AuthDisableRequest.getDefaultInstance()));
    }

    private void getRole(String role) throws Exception {
        AuthRoleGetRequest request = AuthRoleGetRequest.newBuilder().setRole(role).build();
        call("get role " + role, () -> AuthGrpc.newBlockingStub(channel).roleGet(request));
    }

    private void changePassword(AuthBlockingStub auth, String name, String password)
            throws Exception {
        call(
                "change the password of " + name,
                () ->
                        auth.userChangePassword(
                                AuthUserChangePasswordRequest.newBuilder()
                                        .setName(name)
                                        .setPassword(password)
                                        .build()));
    }

    private void callRoleChanges(AuthBlockingStub auth) throws Exception {
        call("grant keys", () -> auth.roleGrantPermission(grant("new", Permission.Type.READ)));
        call(
                "revoke keys",
                () ->
                        auth.roleRevokePermission(
                                AuthRoleRevokePermissionRequest.newBuilder()
                                        .setRole("new")
                                        .setKey(text("a"))
                                        .setRangeEnd(text("c"))
                                        .build()));
        call(
                "revoke a role",
                () ->
                        auth.userRevokeRole(
                                AuthUserRevokeRoleRequest.newBuilder()
                                        .setName("new")
                                        .setRole("new")
                                        .build()));
        call(
                "delete a role",
                () -> auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole("new").build()));
    }
}
