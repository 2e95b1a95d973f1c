package io.jangada.client;

import io.jangada.api.etcdserverpb.AlarmResponse;
import io.jangada.api.etcdserverpb.CompactionResponse;
import io.jangada.api.etcdserverpb.DowngradeResponse;
import io.jangada.api.etcdserverpb.HashKVResponse;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.LeaseLeasesResponse;
import io.jangada.api.etcdserverpb.LeaseRevokeResponse;
import io.jangada.api.etcdserverpb.LeaseStatus;
import io.jangada.api.etcdserverpb.Member;
import io.jangada.api.etcdserverpb.MemberAddResponse;
import io.jangada.api.etcdserverpb.MemberListResponse;
import io.jangada.api.etcdserverpb.MemberPromoteResponse;
import io.jangada.api.etcdserverpb.MemberRemoveResponse;
import io.jangada.api.etcdserverpb.MemberUpdateResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.api.etcdserverpb.WatchProgressRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.internal.StatusHistory;
import io.jangada.api.internal.StatusStopCheck;
import io.jangada.api.internal.StatusVersions;
import io.jangada.api.jangadapb.MemberReadmitResponse;

import java.util.List;

/**
 * Converts between etcd's protobuf messages and the client's public types. {@link KvProtoMapper}
 * does the same for messages with keys, and {@link AuthProtoMapper} for the Auth service.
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

    static Result.Compact fromProto(CompactionResponse response) {
        return new Result.Compact(fromProto(response.getHeader()));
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

    static StopAnswer stopAnswer(StatusResponse response) {
        return StatusStopCheck.of(response)
                .map(check -> new StopAnswer(check.allowed(), check.explanation()))
                .orElse(
                        new StopAnswer(
                                false,
                                "this endpoint cannot check it; ask a member of Jangada 0.7.0 or"
                                        + " later"));
    }

    static VersionedStatus versionedStatus(StatusResponse response) {
        StatusVersions versions = StatusVersions.of(response);
        return new VersionedStatus(
                fromProto(response),
                versions.release(),
                versions.clusterVersion(),
                versions.maxClusterVersion(),
                StatusHistory.of(response).id());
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
}
