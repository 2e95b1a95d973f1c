package io.jangada.client;

import static io.jangada.client.UnaryRpc.idempotent;
import static io.jangada.client.UnaryRpc.inSession;
import static io.jangada.client.UnaryRpc.once;

import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseLeasesRequest;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.MemberPromoteRequest;
import io.jangada.api.etcdserverpb.MemberRemoveRequest;
import io.jangada.api.etcdserverpb.MemberUpdateRequest;
import io.jangada.api.etcdserverpb.MoveLeaderRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.internal.StatusStopCheck;
import io.jangada.api.jangadapb.ActivityGrpc;
import io.jangada.api.jangadapb.AdminGrpc;
import io.jangada.api.jangadapb.KeysGrpc;
import io.jangada.api.jangadapb.MemberReadmitRequest;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The asynchronous form of {@link Client}; obtain it from {@link Client#async}.
 *
 * <p>Each future completes with the result or fails with a {@link CallException}. Cancelling the
 * future cancels the call; cancelling a future derived from it does not. Callbacks may run on
 * gRPC's threads and must not block. This class is thread-safe.
 */
public final class AsyncClient {

    /** 128 nested transactions are two messages each; protobuf's default stops at 100 messages. */
    private static final int TXN_RECURSION_LIMIT = 2 * 128 + 2;

    private static final MethodDescriptor<TxnRequest, TxnResponse> TXN =
            KVGrpc.getTxnMethod().toBuilder()
                    .setResponseMarshaller(
                            ProtoUtils.marshallerWithRecursionLimit(
                                    TxnResponse.getDefaultInstance(), TXN_RECURSION_LIMIT))
                    .build();

    private final Client client;
    private final KvProtoMapper kvMapper;

    AsyncClient(Client client) {
        this.client = client;
        this.kvMapper = client.kvMapper;
    }

    /** Writes one key. */
    public CompletableFuture<Result.Put> put(Operation.Put put) {
        return call(inSession(KVGrpc.getPutMethod()), kvMapper.toProto(put), kvMapper::fromProto);
    }

    /** Reads a range of keys. */
    public CompletableFuture<Result.Get> get(Operation.Get get) {
        return call(
                idempotent(KVGrpc.getRangeMethod()), kvMapper.toProto(get), kvMapper::fromProto);
    }

    /** Reads a range of keys in parts; see {@link Client#getStreamed}. */
    public CompletableFuture<Result.Get> getStreamed(Operation.Get get) {
        // A streaming method, whose responses MergingCall joins.
        return call(
                idempotent(KVGrpc.getRangeStreamMethod()),
                kvMapper.toProto(get),
                response -> kvMapper.fromProto(response.getRangeResponse()));
    }

    /** Lists one page of a level of keys; see {@link Client#list}. */
    public CompletableFuture<KeyListing> list(KeyLevel level) {
        return call(
                idempotent(KeysGrpc.getListMethod()),
                level.toProto(kvMapper),
                response -> new KeyListing(level, response, kvMapper));
    }

    /** Deletes a range of keys. */
    public CompletableFuture<Result.Delete> delete(Operation.Delete delete) {
        return call(
                inSession(KVGrpc.getDeleteRangeMethod()),
                kvMapper.toProto(delete),
                kvMapper::fromProto);
    }

    /** Runs a transaction atomically. */
    public CompletableFuture<Result.Txn> txn(Operation.Txn txn) {
        return call(
                client.sessions != null && onlyReads(txn) ? idempotent(TXN) : inSession(TXN),
                kvMapper.toProto(txn),
                kvMapper::fromProto);
    }

    /** Returns whether a server answers the transaction without the log, as it does a range. */
    private static boolean onlyReads(Operation.Txn txn) {
        return txn.success().stream().allMatch(Operation.Get.class::isInstance)
                && txn.failure().stream().allMatch(Operation.Get.class::isInstance);
    }

    /**
     * Compacts the key history before {@code revision}. With {@code physical}, the server responds
     * only after it has removed that history.
     */
    public CompletableFuture<Result.Compact> compact(long revision, boolean physical) {
        var request =
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical).build();
        return call(inSession(KVGrpc.getCompactMethod()), request, ProtoMapper::fromProto);
    }

    /**
     * Grants a lease with a time to live (TTL) of {@code seconds}. Keys attached to the lease are
     * deleted if it is not renewed within the TTL. The server raises a TTL that is below its
     * minimum.
     */
    public CompletableFuture<Lease> grantLease(long seconds) {
        var request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
        return call(inSession(LeaseGrpc.getLeaseGrantMethod()), request, ProtoMapper::fromProto);
    }

    /** Revokes a lease and deletes its keys. */
    public CompletableFuture<Result.Header> revokeLease(long id) {
        var request = LeaseRevokeRequest.newBuilder().setID(id).build();
        return call(inSession(LeaseGrpc.getLeaseRevokeMethod()), request, ProtoMapper::fromProto);
    }

    /**
     * Renews a lease once, which resets its TTL. Fails with the code {@code NOT_FOUND} if the lease
     * has expired or was revoked.
     */
    public CompletableFuture<Lease> renewLease(long id) {
        var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
        // A streaming method, used here with one request and one response.
        return call(
                idempotent(LeaseGrpc.getLeaseKeepAliveMethod()), request, ProtoMapper::fromProto);
    }

    /** Returns the remaining TTL of a lease and, if {@code keys} is true, its attached keys. */
    public CompletableFuture<Lease.Left> leaseTimeToLive(long id, boolean keys) {
        var request = LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build();
        return call(idempotent(LeaseGrpc.getLeaseTimeToLiveMethod()), request, kvMapper::fromProto);
    }

    /** Lists the IDs of all leases. */
    public CompletableFuture<Lease.All> leases() {
        var request = LeaseLeasesRequest.getDefaultInstance();
        return call(idempotent(LeaseGrpc.getLeaseLeasesMethod()), request, ProtoMapper::fromProto);
    }

    /**
     * Returns the status of one member.
     *
     * @param endpoint spelled exactly as it was given to the builder
     * @throws IllegalArgumentException if it is not an endpoint of this client
     */
    public CompletableFuture<MemberStatus> status(String endpoint) {
        return status(endpoint, StatusRequest.getDefaultInstance(), ProtoMapper::fromProto);
    }

    /** Like {@link #status}, and also returns the member's release and the cluster version. */
    public CompletableFuture<VersionedStatus> versionedStatus(String endpoint) {
        return status(endpoint, StatusRequest.getDefaultInstance(), ProtoMapper::versionedStatus);
    }

    /**
     * Asks one member whether the other voters could still commit if the member {@code memberId}
     * stopped. They show that with a new entry that changes no revision, which takes up to four
     * election timeouts and half a second. etcd and Jangada 0.6.0 or older never allow the stop.
     *
     * @param endpoint spelled exactly as it was given to the builder
     * @throws IllegalArgumentException if it is not an endpoint of this client
     */
    public CompletableFuture<StopAnswer> canStop(String endpoint, long memberId) {
        return status(endpoint, StatusStopCheck.request(memberId), ProtoMapper::stopAnswer);
    }

    private <T> CompletableFuture<T> status(
            String endpoint, StatusRequest request, Function<StatusResponse, T> mapper) {
        return client.pinnedTo(endpoint)
                .async()
                .call(idempotent(MaintenanceGrpc.getStatusMethod()), request, mapper);
    }

    /**
     * Returns the busiest prefixes, clients and watchers of one member. The member counts from the
     * first call until some seconds after the last, so call again after {@link Activity#untilNext}.
     * With authentication, only root may call. etcd does not have this call.
     *
     * @param endpoint spelled exactly as it was given to the builder
     * @param depth the folders of a prefix, from 1 to 3
     * @param limit the entries of each table, from 1 to 100
     */
    public CompletableFuture<Activity> activity(
            String endpoint, Activity.Order order, int depth, int limit) {
        var request = Activity.request(order, depth, limit);
        return client.pinnedTo(endpoint)
                .async()
                .call(idempotent(ActivityGrpc.getTopMethod()), request, Activity::fromProto);
    }

    /** Lists the members of the cluster with a linearizable read. */
    public CompletableFuture<Members> members() {
        return members(false);
    }

    /**
     * Lists the members of the cluster. With {@code serializable}, one member responds from its
     * local state, which may be stale.
     */
    public CompletableFuture<Members> members(boolean serializable) {
        var request = MemberListRequest.newBuilder().setLinearizable(!serializable).build();
        return call(idempotent(ClusterGrpc.getMemberListMethod()), request, ProtoMapper::fromProto);
    }

    /**
     * Adds a member with the given peer URLs. It becomes a voter as soon as it has caught up or,
     * with {@code learner}, when it is promoted.
     */
    public CompletableFuture<Members.Added> addMember(List<String> peerUrls, boolean learner) {
        var request =
                MemberAddRequest.newBuilder()
                        .addAllPeerURLs(peerUrls)
                        .setIsLearner(learner)
                        .build();
        return call(once(ClusterGrpc.getMemberAddMethod()), request, ProtoMapper::fromProto);
    }

    /** Removes a member from the cluster and returns the remaining members. */
    public CompletableFuture<Members> removeMember(long id) {
        var request = MemberRemoveRequest.newBuilder().setID(id).build();
        return call(once(ClusterGrpc.getMemberRemoveMethod()), request, ProtoMapper::fromProto);
    }

    /** Changes the peer URLs of a member. */
    public CompletableFuture<Members> updateMember(long id, List<String> peerUrls) {
        var request = MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(peerUrls).build();
        return call(once(ClusterGrpc.getMemberUpdateMethod()), request, ProtoMapper::fromProto);
    }

    /** Promotes a learner that has caught up to a voter. */
    public CompletableFuture<Members> promoteMember(long id) {
        var request = MemberPromoteRequest.newBuilder().setID(id).build();
        return call(once(ClusterGrpc.getMemberPromoteMethod()), request, ProtoMapper::fromProto);
    }

    /**
     * Re-admits a member whose data directory the cluster refuses because it was wiped, rolled back
     * or cloned. The member votes again once it has caught up. The member that receives the call
     * must have refused that directory. etcd does not have this call.
     */
    public CompletableFuture<Members> readmitMember(long id) {
        var request = MemberReadmitRequest.newBuilder().setID(id).build();
        return call(once(AdminGrpc.getMemberReadmitMethod()), request, ProtoMapper::fromProto);
    }

    /**
     * Transfers leadership to the given member and returns its ID. Only the leader accepts this
     * request, so send it through {@link Client#pinnedTo}; any other member fails it with {@link
     * CallException.NotLeader}.
     */
    public CompletableFuture<Long> moveLeader(long targetId) {
        var request = MoveLeaderRequest.newBuilder().setTargetID(targetId).build();
        return call(once(MaintenanceGrpc.getMoveLeaderMethod()), request, ignored -> targetId);
    }

    /** Lists the active alarms. */
    public CompletableFuture<Maintenance.Alarms> alarms() {
        var request = AlarmRequest.getDefaultInstance();
        return call(idempotent(MaintenanceGrpc.getAlarmMethod()), request, ProtoMapper::fromProto);
    }

    <Q, R, T> CompletableFuture<T> call(
            UnaryRpc<Q, R> rpc, Q request, Function<R, T> responseMapper) {
        return new RetryingCall<>(
                        rpc,
                        request,
                        responseMapper,
                        client.connections,
                        client.sessions,
                        client.timeout)
                .start();
    }
}
