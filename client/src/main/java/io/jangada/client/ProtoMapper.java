package io.jangada.client;

import io.jangada.api.etcdserverpb.AlarmResponse;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.CompactionResponse;
import io.jangada.api.etcdserverpb.Compare.CompareResult;
import io.jangada.api.etcdserverpb.Compare.CompareTarget;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.DeleteRangeResponse;
import io.jangada.api.etcdserverpb.DowngradeResponse;
import io.jangada.api.etcdserverpb.HashKVResponse;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.LeaseLeasesResponse;
import io.jangada.api.etcdserverpb.LeaseRevokeResponse;
import io.jangada.api.etcdserverpb.LeaseStatus;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.api.etcdserverpb.Member;
import io.jangada.api.etcdserverpb.MemberAddResponse;
import io.jangada.api.etcdserverpb.MemberListResponse;
import io.jangada.api.etcdserverpb.MemberPromoteResponse;
import io.jangada.api.etcdserverpb.MemberRemoveResponse;
import io.jangada.api.etcdserverpb.MemberUpdateResponse;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeRequest.SortOrder;
import io.jangada.api.etcdserverpb.RangeRequest.SortTarget;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.ResponseOp;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchProgressRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.internal.StatusVersions;
import io.jangada.api.jangadapb.MemberReadmitResponse;
import io.jangada.api.mvccpb.Event;

import java.util.List;
import java.util.Optional;

/**
 * Converts between etcd's protobuf messages and the client's public types. {@link AuthProtoMapper}
 * does the same for the Auth service.
 */
final class ProtoMapper {

    private static final String LEASE_NOT_FOUND = "etcdserver: requested lease not found";
    private static final String COMPACTED =
            "etcdserver: mvcc: required revision has been compacted";

    /** The request for a progress notification on a watch stream. */
    static final WatchRequest PROGRESS_REQUEST =
            WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build();

    private ProtoMapper() {}

    static PutRequest toProto(Operation.Put put) {
        return PutRequest.newBuilder()
                .setKey(put.key())
                .setValue(put.value())
                .setLease(put.lease())
                .setPrevKv(put.previous())
                .setIgnoreValue(put.keepValue())
                .setIgnoreLease(put.keepLease())
                .build();
    }

    static RangeRequest toProto(Operation.Get get) {
        return RangeRequest.newBuilder()
                .setKey(get.range().key())
                .setRangeEnd(get.range().end())
                .setLimit(get.limit())
                .setRevision(get.revision())
                .setSortOrder(toProto(get.order()))
                .setSortTarget(toProto(get.sort()))
                .setSerializable(get.serializable())
                .setKeysOnly(get.keysOnly())
                .setCountOnly(get.countOnly())
                .setMinCreateRevision(get.bounds().minCreated())
                .setMaxCreateRevision(get.bounds().maxCreated())
                .setMinModRevision(get.bounds().minModified())
                .setMaxModRevision(get.bounds().maxModified())
                .build();
    }

    static DeleteRangeRequest toProto(Operation.Delete delete) {
        return DeleteRangeRequest.newBuilder()
                .setKey(delete.range().key())
                .setRangeEnd(delete.range().end())
                .setPrevKv(delete.previous())
                .build();
    }

    static TxnRequest toProto(Operation.Txn txn) {
        return TxnRequest.newBuilder()
                .addAllCompare(txn.compares().stream().map(ProtoMapper::toProto).toList())
                .addAllSuccess(txn.success().stream().map(ProtoMapper::toRequestOp).toList())
                .addAllFailure(txn.failure().stream().map(ProtoMapper::toRequestOp).toList())
                .build();
    }

    static CompactionRequest compactionRequest(long revision, boolean physical) {
        return CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical).build();
    }

    private static RequestOp toRequestOp(Operation operation) {
        RequestOp.Builder builder = RequestOp.newBuilder();
        return switch (operation) {
            case Operation.Put put -> builder.setRequestPut(toProto(put)).build();
            case Operation.Get get -> builder.setRequestRange(toProto(get)).build();
            case Operation.Delete delete -> builder.setRequestDeleteRange(toProto(delete)).build();
            case Operation.Txn txn -> builder.setRequestTxn(toProto(txn)).build();
        };
    }

    private static io.jangada.api.etcdserverpb.Compare toProto(Compare compare) {
        var builder =
                io.jangada.api.etcdserverpb.Compare.newBuilder()
                        .setKey(compare.key())
                        .setResult(
                                switch (compare.relation()) {
                                    case EQUAL -> CompareResult.EQUAL;
                                    case NOT_EQUAL -> CompareResult.NOT_EQUAL;
                                    case GREATER -> CompareResult.GREATER;
                                    case LESS -> CompareResult.LESS;
                                });
        switch (compare) {
            case Compare.Value value ->
                    builder.setTarget(CompareTarget.VALUE).setValue(value.wanted());
            case Compare.Numeric number -> setTarget(builder, number);
        }
        return builder.build();
    }

    private static void setTarget(
            io.jangada.api.etcdserverpb.Compare.Builder builder, Compare.Numeric number) {
        long wanted = number.wanted();
        switch (number.property()) {
            case VERSION -> builder.setTarget(CompareTarget.VERSION).setVersion(wanted);
            case CREATE_REVISION ->
                    builder.setTarget(CompareTarget.CREATE).setCreateRevision(wanted);
            case MOD_REVISION -> builder.setTarget(CompareTarget.MOD).setModRevision(wanted);
            case LEASE -> builder.setTarget(CompareTarget.LEASE).setLease(wanted);
        }
    }

    private static SortOrder toProto(Operation.Order order) {
        return switch (order) {
            case NONE -> SortOrder.NONE;
            case ASCENDING -> SortOrder.ASCEND;
            case DESCENDING -> SortOrder.DESCEND;
        };
    }

    private static SortTarget toProto(Operation.Sort sort) {
        return switch (sort) {
            case KEY -> SortTarget.KEY;
            case VERSION -> SortTarget.VERSION;
            case CREATE_REVISION -> SortTarget.CREATE;
            case MOD_REVISION -> SortTarget.MOD;
            case VALUE -> SortTarget.VALUE;
        };
    }

    static Result.Put fromProto(PutResponse response) {
        return new Result.Put(
                fromProto(response.getHeader()),
                response.hasPrevKv()
                        ? Optional.of(fromProto(response.getPrevKv()))
                        : Optional.empty());
    }

    static Result.Get fromProto(RangeResponse response) {
        return new Result.Get(
                fromProto(response.getHeader()),
                response.getKvsList().stream().map(ProtoMapper::fromProto).toList(),
                response.getMore(),
                response.getCount());
    }

    static Result.Delete fromProto(DeleteRangeResponse response) {
        return new Result.Delete(
                fromProto(response.getHeader()),
                response.getDeleted(),
                response.getPrevKvsList().stream().map(ProtoMapper::fromProto).toList());
    }

    static Result.Txn fromProto(TxnResponse response) {
        return new Result.Txn(
                fromProto(response.getHeader()),
                response.getSucceeded(),
                response.getResponsesList().stream().map(ProtoMapper::fromResponseOp).toList());
    }

    private static Result fromResponseOp(ResponseOp fromResponseOp) {
        return switch (fromResponseOp.getResponseCase()) {
            case RESPONSE_PUT -> fromProto(fromResponseOp.getResponsePut());
            case RESPONSE_RANGE -> fromProto(fromResponseOp.getResponseRange());
            case RESPONSE_DELETE_RANGE -> fromProto(fromResponseOp.getResponseDeleteRange());
            case RESPONSE_TXN -> fromProto(fromResponseOp.getResponseTxn());
            case RESPONSE_NOT_SET ->
                    throw new IllegalArgumentException(
                            "the transaction response contains an empty result");
        };
    }

    static Result.Compact fromProto(CompactionResponse response) {
        return new Result.Compact(fromProto(response.getHeader()));
    }

    static WatchRequest toProto(Watch watch) {
        WatchCreateRequest create =
                WatchCreateRequest.newBuilder()
                        .setKey(watch.range().key())
                        .setRangeEnd(watch.range().end())
                        .setStartRevision(watch.revision())
                        .setPrevKv(watch.previous())
                        .setProgressNotify(true)
                        .build();
        return WatchRequest.newBuilder().setCreateRequest(create).build();
    }

    static Watch.Events fromProto(WatchResponse response) {
        return new Watch.Events(
                fromProto(response.getHeader()),
                response.getEventsList().stream().map(ProtoMapper::event).toList());
    }

    private static Watch.Event event(Event event) {
        return new Watch.Event(
                event.getType() == Event.EventType.DELETE ? Watch.Kind.DELETE : Watch.Kind.PUT,
                fromProto(event.getKv()),
                event.hasPrevKv() ? Optional.of(fromProto(event.getPrevKv())) : Optional.empty());
    }

    /** Returns the exception for a watch that the server cancelled. */
    static CallException toCancellationException(WatchResponse response) {
        String reason = response.getCancelReason();
        return response.getCompactRevision() > 0
                ? new CallException.Compacted(
                        reason.isEmpty() ? COMPACTED : reason, response.getCompactRevision())
                : new CallException.Failed("CANCELLED", reason);
    }

    static Lease fromProto(LeaseGrantResponse response) {
        return new Lease(fromProto(response.getHeader()), response.getID(), response.getTTL());
    }

    /** The server reports a lease that does not exist as a TTL of 0, not as an error. */
    static Lease fromProto(LeaseKeepAliveResponse response) {
        if (response.getTTL() <= 0) {
            throw new CallException.Failed("NOT_FOUND", LEASE_NOT_FOUND);
        }
        return new Lease(fromProto(response.getHeader()), response.getID(), response.getTTL());
    }

    static Result.Header fromProto(LeaseRevokeResponse response) {
        return fromProto(response.getHeader());
    }

    static Lease.Left fromProto(LeaseTimeToLiveResponse response) {
        return new Lease.Left(
                fromProto(response.getHeader()),
                response.getID(),
                response.getTTL(),
                response.getGrantedTTL(),
                response.getKeysList());
    }

    static Lease.All fromProto(LeaseLeasesResponse response) {
        return new Lease.All(
                fromProto(response.getHeader()),
                response.getLeasesList().stream().map(LeaseStatus::getID).toList());
    }

    static MemberStatus fromProto(StatusResponse response) {
        return new MemberStatus(
                fromProto(response.getHeader()),
                response.getVersion(),
                response.getStorageVersion(),
                response.getDbSize(),
                response.getDbSizeInUse(),
                response.getDbSizeQuota(),
                response.getLeader(),
                response.getIsLearner(),
                response.getRaftIndex(),
                response.getRaftTerm(),
                response.getRaftAppliedIndex(),
                response.getErrorsList(),
                response.hasDowngradeInfo(),
                response.getDowngradeInfo().getEnabled(),
                response.getDowngradeInfo().getTargetVersion());
    }

    static VersionedStatus versionedStatus(StatusResponse response) {
        StatusVersions versions = StatusVersions.of(response);
        return new VersionedStatus(
                fromProto(response),
                versions.release(),
                versions.clusterVersion(),
                versions.maxClusterVersion());
    }

    static Members fromProto(MemberListResponse response) {
        return members(response.getHeader(), response.getMembersList());
    }

    static Members.Added fromProto(MemberAddResponse response) {
        return new Members.Added(
                member(response.getMember()),
                members(response.getHeader(), response.getMembersList()));
    }

    static Members fromProto(MemberRemoveResponse response) {
        return members(response.getHeader(), response.getMembersList());
    }

    static Members fromProto(MemberUpdateResponse response) {
        return members(response.getHeader(), response.getMembersList());
    }

    static Members fromProto(MemberPromoteResponse response) {
        return members(response.getHeader(), response.getMembersList());
    }

    static Members fromProto(MemberReadmitResponse response) {
        return members(response.getHeader(), response.getMembersList());
    }

    private static Members members(ResponseHeader header, List<Member> members) {
        return new Members(fromProto(header), members.stream().map(ProtoMapper::member).toList());
    }

    private static Members.Member member(Member member) {
        return new Members.Member(
                member.getID(),
                member.getName(),
                member.getPeerURLsList(),
                member.getClientURLsList(),
                member.getIsLearner());
    }

    static Maintenance.Alarms fromProto(AlarmResponse response) {
        return new Maintenance.Alarms(
                fromProto(response.getHeader()),
                response.getAlarmsList().stream()
                        .map(alarm ->
                                new Maintenance.Alarm(alarm.getMemberID(), alarm.getAlarm().name()))
                        .toList());
    }

    /** The hash is an unsigned 32-bit number. */
    static Maintenance.Sum fromProto(HashKVResponse response) {
        return new Maintenance.Sum(
                fromProto(response.getHeader()),
                Integer.toUnsignedLong(response.getHash()),
                response.getCompactRevision(),
                response.getHashRevision());
    }

    static Maintenance.ClusterVersion fromProto(DowngradeResponse response) {
        return new Maintenance.ClusterVersion(
                fromProto(response.getHeader()), response.getVersion());
    }

    static Result.Header fromProto(ResponseHeader header) {
        return new Result.Header(
                header.getClusterId(),
                header.getMemberId(),
                header.getRevision(),
                header.getRaftTerm());
    }

    static KeyValue fromProto(io.jangada.api.mvccpb.KeyValue kv) {
        return new KeyValue(
                kv.getKey(),
                kv.getValue(),
                kv.getCreateRevision(),
                kv.getModRevision(),
                kv.getVersion(),
                kv.getLease());
    }
}
