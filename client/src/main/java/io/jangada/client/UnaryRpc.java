package io.jangada.client;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AlarmResponse;
import io.jangada.api.etcdserverpb.AuthDisableRequest;
import io.jangada.api.etcdserverpb.AuthDisableResponse;
import io.jangada.api.etcdserverpb.AuthEnableRequest;
import io.jangada.api.etcdserverpb.AuthEnableResponse;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleAddRequest;
import io.jangada.api.etcdserverpb.AuthRoleAddResponse;
import io.jangada.api.etcdserverpb.AuthRoleDeleteRequest;
import io.jangada.api.etcdserverpb.AuthRoleDeleteResponse;
import io.jangada.api.etcdserverpb.AuthRoleGetRequest;
import io.jangada.api.etcdserverpb.AuthRoleGetResponse;
import io.jangada.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcdserverpb.AuthRoleGrantPermissionResponse;
import io.jangada.api.etcdserverpb.AuthRoleListRequest;
import io.jangada.api.etcdserverpb.AuthRoleListResponse;
import io.jangada.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcdserverpb.AuthRoleRevokePermissionResponse;
import io.jangada.api.etcdserverpb.AuthStatusRequest;
import io.jangada.api.etcdserverpb.AuthStatusResponse;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserAddResponse;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordResponse;
import io.jangada.api.etcdserverpb.AuthUserDeleteRequest;
import io.jangada.api.etcdserverpb.AuthUserDeleteResponse;
import io.jangada.api.etcdserverpb.AuthUserGetRequest;
import io.jangada.api.etcdserverpb.AuthUserGetResponse;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleResponse;
import io.jangada.api.etcdserverpb.AuthUserListRequest;
import io.jangada.api.etcdserverpb.AuthUserListResponse;
import io.jangada.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.jangada.api.etcdserverpb.AuthUserRevokeRoleResponse;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.AuthenticateResponse;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.CompactionResponse;
import io.jangada.api.etcdserverpb.DefragmentRequest;
import io.jangada.api.etcdserverpb.DefragmentResponse;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.DeleteRangeResponse;
import io.jangada.api.etcdserverpb.DowngradeRequest;
import io.jangada.api.etcdserverpb.DowngradeResponse;
import io.jangada.api.etcdserverpb.HashKVRequest;
import io.jangada.api.etcdserverpb.HashKVResponse;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.LeaseLeasesRequest;
import io.jangada.api.etcdserverpb.LeaseLeasesResponse;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.LeaseRevokeResponse;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.MemberAddResponse;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.MemberListResponse;
import io.jangada.api.etcdserverpb.MemberPromoteRequest;
import io.jangada.api.etcdserverpb.MemberPromoteResponse;
import io.jangada.api.etcdserverpb.MemberRemoveRequest;
import io.jangada.api.etcdserverpb.MemberRemoveResponse;
import io.jangada.api.etcdserverpb.MemberUpdateRequest;
import io.jangada.api.etcdserverpb.MemberUpdateResponse;
import io.jangada.api.etcdserverpb.MoveLeaderRequest;
import io.jangada.api.etcdserverpb.MoveLeaderResponse;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RangeStreamResponse;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.jangadapb.AdminGrpc;
import io.jangada.api.jangadapb.MemberReadmitRequest;
import io.jangada.api.jangadapb.MemberReadmitResponse;
import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.CampaignResponse;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.LeaderResponse;
import io.jangada.api.v3electionpb.ProclaimRequest;
import io.jangada.api.v3electionpb.ProclaimResponse;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.LockResponse;

/**
 * A unary method of the etcd API, and whether it may be retried after it was sent.
 *
 * <p>Compaction is not idempotent, because a second one fails. Neither is a change of users or
 * roles, because a delayed copy could undo a later change.
 */
record UnaryRpc<Q, R>(MethodDescriptor<Q, R> method, Retryable retryable) {

    /** Whether a request may be sent again after an attempt that may have been applied. */
    enum Retryable {
        /** The method is idempotent. */
        ALWAYS,
        /** Only in a session, in which Jangada applies the request once. */
        IN_SESSION,
        NEVER
    }

    static final UnaryRpc<RangeRequest, RangeResponse> RANGE =
            new UnaryRpc<>(KVGrpc.getRangeMethod(), Retryable.ALWAYS);

    /** A streaming method, whose responses {@link MergingCall} joins. */
    static final UnaryRpc<RangeRequest, RangeStreamResponse> RANGE_STREAM =
            new UnaryRpc<>(KVGrpc.getRangeStreamMethod(), Retryable.ALWAYS);

    static final UnaryRpc<PutRequest, PutResponse> PUT =
            new UnaryRpc<>(KVGrpc.getPutMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<DeleteRangeRequest, DeleteRangeResponse> DELETE =
            new UnaryRpc<>(KVGrpc.getDeleteRangeMethod(), Retryable.IN_SESSION);

    /** 128 nested transactions are two messages each; protobuf's default stops at 100 messages. */
    private static final int TXN_RECURSION_LIMIT = 2 * 128 + 2;

    static final UnaryRpc<TxnRequest, TxnResponse> TXN =
            new UnaryRpc<>(
                    KVGrpc.getTxnMethod().toBuilder()
                            .setResponseMarshaller(
                                    ProtoUtils.marshallerWithRecursionLimit(
                                            TxnResponse.getDefaultInstance(), TXN_RECURSION_LIMIT))
                            .build(),
                    Retryable.IN_SESSION);
    static final UnaryRpc<TxnRequest, TxnResponse> READ_ONLY_TXN =
            new UnaryRpc<>(TXN.method(), Retryable.ALWAYS);
    static final UnaryRpc<CompactionRequest, CompactionResponse> COMPACT =
            new UnaryRpc<>(KVGrpc.getCompactMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<StatusRequest, StatusResponse> STATUS =
            new UnaryRpc<>(MaintenanceGrpc.getStatusMethod(), Retryable.ALWAYS);
    static final UnaryRpc<MoveLeaderRequest, MoveLeaderResponse> MOVE_LEADER =
            new UnaryRpc<>(MaintenanceGrpc.getMoveLeaderMethod(), Retryable.NEVER);
    static final UnaryRpc<AlarmRequest, AlarmResponse> ALARM =
            new UnaryRpc<>(MaintenanceGrpc.getAlarmMethod(), Retryable.ALWAYS);
    static final UnaryRpc<LeaseGrantRequest, LeaseGrantResponse> LEASE_GRANT =
            new UnaryRpc<>(LeaseGrpc.getLeaseGrantMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<LeaseRevokeRequest, LeaseRevokeResponse> LEASE_REVOKE =
            new UnaryRpc<>(LeaseGrpc.getLeaseRevokeMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> LEASE_TIME_TO_LIVE =
            new UnaryRpc<>(LeaseGrpc.getLeaseTimeToLiveMethod(), Retryable.ALWAYS);
    static final UnaryRpc<LeaseLeasesRequest, LeaseLeasesResponse> LEASES =
            new UnaryRpc<>(LeaseGrpc.getLeaseLeasesMethod(), Retryable.ALWAYS);

    /** A streaming method, used here with one request and one response. */
    static final UnaryRpc<LeaseKeepAliveRequest, LeaseKeepAliveResponse> LEASE_RENEW =
            new UnaryRpc<>(LeaseGrpc.getLeaseKeepAliveMethod(), Retryable.ALWAYS);

    static final UnaryRpc<MemberListRequest, MemberListResponse> MEMBERS =
            new UnaryRpc<>(ClusterGrpc.getMemberListMethod(), Retryable.ALWAYS);
    static final UnaryRpc<MemberAddRequest, MemberAddResponse> MEMBER_ADD =
            new UnaryRpc<>(ClusterGrpc.getMemberAddMethod(), Retryable.NEVER);
    static final UnaryRpc<MemberRemoveRequest, MemberRemoveResponse> MEMBER_REMOVE =
            new UnaryRpc<>(ClusterGrpc.getMemberRemoveMethod(), Retryable.NEVER);
    static final UnaryRpc<MemberUpdateRequest, MemberUpdateResponse> MEMBER_UPDATE =
            new UnaryRpc<>(ClusterGrpc.getMemberUpdateMethod(), Retryable.NEVER);
    static final UnaryRpc<MemberPromoteRequest, MemberPromoteResponse> MEMBER_PROMOTE =
            new UnaryRpc<>(ClusterGrpc.getMemberPromoteMethod(), Retryable.NEVER);
    static final UnaryRpc<MemberReadmitRequest, MemberReadmitResponse> MEMBER_READMIT =
            new UnaryRpc<>(AdminGrpc.getMemberReadmitMethod(), Retryable.NEVER);

    static final UnaryRpc<AuthEnableRequest, AuthEnableResponse> AUTH_ENABLE =
            new UnaryRpc<>(AuthGrpc.getAuthEnableMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<AuthDisableRequest, AuthDisableResponse> AUTH_DISABLE =
            new UnaryRpc<>(AuthGrpc.getAuthDisableMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<AuthStatusRequest, AuthStatusResponse> AUTH_STATUS =
            new UnaryRpc<>(AuthGrpc.getAuthStatusMethod(), Retryable.ALWAYS);
    static final UnaryRpc<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE =
            new UnaryRpc<>(AuthGrpc.getAuthenticateMethod(), Retryable.ALWAYS);
    static final UnaryRpc<AuthUserAddRequest, AuthUserAddResponse> USER_ADD =
            new UnaryRpc<>(AuthGrpc.getUserAddMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<AuthUserDeleteRequest, AuthUserDeleteResponse> USER_DELETE =
            new UnaryRpc<>(AuthGrpc.getUserDeleteMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>
            USER_PASSWORD =
                    new UnaryRpc<>(AuthGrpc.getUserChangePasswordMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<AuthUserGetRequest, AuthUserGetResponse> USER_GET =
            new UnaryRpc<>(AuthGrpc.getUserGetMethod(), Retryable.ALWAYS);
    static final UnaryRpc<AuthUserListRequest, AuthUserListResponse> USER_LIST =
            new UnaryRpc<>(AuthGrpc.getUserListMethod(), Retryable.ALWAYS);
    static final UnaryRpc<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse> USER_GRANT =
            new UnaryRpc<>(AuthGrpc.getUserGrantRoleMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse> USER_REVOKE =
            new UnaryRpc<>(AuthGrpc.getUserRevokeRoleMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<AuthRoleAddRequest, AuthRoleAddResponse> ROLE_ADD =
            new UnaryRpc<>(AuthGrpc.getRoleAddMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<AuthRoleDeleteRequest, AuthRoleDeleteResponse> ROLE_DELETE =
            new UnaryRpc<>(AuthGrpc.getRoleDeleteMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<AuthRoleGetRequest, AuthRoleGetResponse> ROLE_GET =
            new UnaryRpc<>(AuthGrpc.getRoleGetMethod(), Retryable.ALWAYS);
    static final UnaryRpc<AuthRoleListRequest, AuthRoleListResponse> ROLE_LIST =
            new UnaryRpc<>(AuthGrpc.getRoleListMethod(), Retryable.ALWAYS);
    static final UnaryRpc<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>
            ROLE_GRANT =
                    new UnaryRpc<>(AuthGrpc.getRoleGrantPermissionMethod(), Retryable.IN_SESSION);
    static final UnaryRpc<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>
            ROLE_REVOKE =
                    new UnaryRpc<>(AuthGrpc.getRoleRevokePermissionMethod(), Retryable.IN_SESSION);

    static final UnaryRpc<DefragmentRequest, DefragmentResponse> DEFRAGMENT =
            new UnaryRpc<>(MaintenanceGrpc.getDefragmentMethod(), Retryable.NEVER);
    static final UnaryRpc<DowngradeRequest, DowngradeResponse> DOWNGRADE =
            new UnaryRpc<>(MaintenanceGrpc.getDowngradeMethod(), Retryable.NEVER);
    static final UnaryRpc<HashKVRequest, HashKVResponse> HASH_KV =
            new UnaryRpc<>(MaintenanceGrpc.getHashKVMethod(), Retryable.ALWAYS);

    /** Not idempotent: a waiting call holds a place in the queue, which a retry would not have. */
    static final UnaryRpc<LockRequest, LockResponse> LOCK =
            new UnaryRpc<>(LockGrpc.getLockMethod(), Retryable.NEVER);

    static final UnaryRpc<CampaignRequest, CampaignResponse> CAMPAIGN =
            new UnaryRpc<>(ElectionGrpc.getCampaignMethod(), Retryable.NEVER);
    static final UnaryRpc<LeaderRequest, LeaderResponse> LEADER =
            new UnaryRpc<>(ElectionGrpc.getLeaderMethod(), Retryable.ALWAYS);
    static final UnaryRpc<ProclaimRequest, ProclaimResponse> PROCLAIM =
            new UnaryRpc<>(ElectionGrpc.getProclaimMethod(), Retryable.IN_SESSION);

    boolean idempotent() {
        return retryable == Retryable.ALWAYS;
    }

    /**
     * Returns whether the call blocks until other clients act. A partitioned member would never
     * learn that they did.
     */
    boolean requiresLeader() {
        // Avoids the record's equals, whose first call slows the start of every CLI command.
        return method.equals(LOCK.method) || method.equals(CAMPAIGN.method);
    }

    /** Returns the header that makes a member end the call when it has no leader. */
    static Metadata requireLeaderHeaders() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        return headers;
    }
}
