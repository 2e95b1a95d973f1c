package io.jangada.cli.output;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.MessageLite;

import io.jangada.api.etcdserverpb.AlarmMember;
import io.jangada.api.etcdserverpb.AlarmResponse;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.api.etcdserverpb.AuthRoleGetResponse;
import io.jangada.api.etcdserverpb.AuthStatusResponse;
import io.jangada.api.etcdserverpb.AuthUserListResponse;
import io.jangada.api.etcdserverpb.DeleteRangeResponse;
import io.jangada.api.etcdserverpb.DowngradeResponse;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseLeasesResponse;
import io.jangada.api.etcdserverpb.LeaseRevokeResponse;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.api.etcdserverpb.Member;
import io.jangada.api.etcdserverpb.MemberAddResponse;
import io.jangada.api.etcdserverpb.MemberListResponse;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.ResponseOp;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.jangadapb.KeyListResponse;
import io.jangada.api.jangadapb.KeyUsageResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.KeyListing;
import io.jangada.client.KeyUsage;
import io.jangada.client.KeyValue;
import io.jangada.client.Lease;
import io.jangada.client.Maintenance;
import io.jangada.client.Members;
import io.jangada.client.Permission;
import io.jangada.client.Result;
import io.jangada.client.Result.Header;
import io.jangada.client.Users;
import io.jangada.client.Watch;

import java.util.List;

/**
 * Prints results for {@code --write-out=protobuf}: serialized response messages, without
 * separators. No message holds the results of several endpoints.
 */
record ProtobufPrinter(CommandConsole console) implements ResultPrinter {
    @Override
    public String format() {
        return "protobuf";
    }

    private void print(MessageLite.Builder message) {
        console.out(message.build().toByteString().toString(ISO_8859_1));
    }

    private static ResponseHeader header(Header header) {
        return ResponseHeader.newBuilder()
                .setClusterId(header.clusterId())
                .setMemberId(header.memberId())
                .setRevision(header.revision())
                .setRaftTerm(header.term())
                .build();
    }

    private static io.jangada.api.mvccpb.KeyValue toProto(KeyValue kv) {
        return io.jangada.api.mvccpb.KeyValue.newBuilder()
                .setKey(kv.key())
                .setValue(kv.value())
                .setCreateRevision(kv.createRevision())
                .setModRevision(kv.modRevision())
                .setVersion(kv.version())
                .setLease(kv.lease())
                .build();
    }

    @Override
    public void result(Result result) {
        switch (result) {
            case Result.Put put -> print(toProto(put));
            case Result.Get get -> print(toProto(get));
            case Result.Delete delete -> print(toProto(delete));
            case Result.Txn txn -> print(toProto(txn));
            case Result.Compact ignored -> {}
        }
    }

    private static PutResponse.Builder toProto(Result.Put put) {
        PutResponse.Builder builder = PutResponse.newBuilder().setHeader(header(put.header()));
        put.previous().ifPresent(kv -> builder.setPrevKv(toProto(kv)));
        return builder;
    }

    private static RangeResponse.Builder toProto(Result.Get get) {
        return RangeResponse.newBuilder()
                .setHeader(header(get.header()))
                .addAllKvs(get.kvs().stream().map(ProtobufPrinter::toProto).toList())
                .setMore(get.more())
                .setCount(get.count());
    }

    private static DeleteRangeResponse.Builder toProto(Result.Delete delete) {
        return DeleteRangeResponse.newBuilder()
                .setHeader(header(delete.header()))
                .setDeleted(delete.deleted())
                .addAllPrevKvs(delete.previous().stream().map(ProtobufPrinter::toProto).toList());
    }

    private static TxnResponse.Builder toProto(Result.Txn txn) {
        var builder = TxnResponse.newBuilder().setHeader(header(txn.header()));
        for (Result result : txn.results()) {
            ResponseOp.Builder part = builder.addResponsesBuilder();
            switch (result) {
                case Result.Put put -> part.setResponsePut(toProto(put));
                case Result.Get get -> part.setResponseRange(toProto(get));
                case Result.Delete delete -> part.setResponseDeleteRange(toProto(delete));
                case Result.Txn nested -> part.setResponseTxn(toProto(nested));
                case Result.Compact ignored ->
                        throw new IllegalStateException(
                                "a transaction cannot contain a compaction");
            }
        }
        return builder.setSucceeded(txn.succeeded());
    }

    @Override
    public void rangeStart(Header header, List<KeyValue> kvs) {
        // Messages without separators are one message with the fields of all.
        print(RangeResponse.newBuilder().setHeader(header(header)));
        rangePage(kvs);
    }

    @Override
    public void rangePage(List<KeyValue> kvs) {
        kvs.forEach(kv -> print(RangeResponse.newBuilder().addKvs(toProto(kv))));
    }

    @Override
    public void rangeEnd(boolean more, long count) {
        print(RangeResponse.newBuilder().setMore(more).setCount(count));
    }

    @Override
    public void listing(KeyListing page) {
        var response = KeyListResponse.newBuilder().setHeader(header(page.header()));
        for (KeyListing.Entry entry : page.entries()) {
            response.addEntriesBuilder()
                    .setName(entry.name())
                    .setFolder(entry.isFolder())
                    .setKeys(entry.keys());
        }
        print(response.setRevision(page.revision()));
    }

    @Override
    public void usage(KeyUsage usage) {
        var response = KeyUsageResponse.newBuilder().setHeader(header(usage.header()));
        for (KeyUsage.Entry entry : usage.entries()) {
            response.addEntriesBuilder()
                    .setName(entry.name())
                    .setFolder(entry.isFolder())
                    .setKeys(entry.keys())
                    .setLiveBytes(entry.liveBytes())
                    .setHistoryBytes(entry.historyBytes());
        }
        print(response.setRevision(usage.revision()));
    }

    @Override
    public void members(Members result) {
        print(
                MemberListResponse.newBuilder()
                        .setHeader(header(result.header()))
                        .addAllMembers(toProtoMembers(result)));
    }

    @Override
    public void memberAdded(String name, List<String> urls, Members.Added result) {
        print(
                MemberAddResponse.newBuilder()
                        .setHeader(header(result.all().header()))
                        .setMember(toProto(result.member()))
                        .addAllMembers(toProtoMembers(result.all())));
    }

    /** The responses to all membership changes have the same fields as MemberListResponse. */
    @Override
    public void memberChanged(String how, long id, Members result) {
        members(result);
    }

    private static List<Member> toProtoMembers(Members members) {
        return members.members().stream().map(ProtobufPrinter::toProto).toList();
    }

    private static Member toProto(Members.Member member) {
        return Member.newBuilder()
                .setID(member.id())
                .setName(member.name())
                .addAllPeerURLs(member.peerUrls())
                .addAllClientURLs(member.clientUrls())
                .setIsLearner(member.learner())
                .build();
    }

    @Override
    public void leaseGranted(Lease result) {
        print(
                LeaseGrantResponse.newBuilder()
                        .setHeader(header(result.header()))
                        .setID(result.id())
                        .setTTL(result.ttl()));
    }

    /** LeaseKeepAliveResponse serializes like LeaseGrantResponse. */
    @Override
    public void leaseRenewed(Lease result) {
        leaseGranted(result);
    }

    @Override
    public void leaseRevoked(long id, Header result) {
        print(LeaseRevokeResponse.newBuilder().setHeader(header(result)));
    }

    @Override
    public void leaseTimeToLive(Lease.Left result, boolean keys) {
        print(
                LeaseTimeToLiveResponse.newBuilder()
                        .setHeader(header(result.header()))
                        .setID(result.id())
                        .setTTL(result.ttl())
                        .setGrantedTTL(result.grantedTtl())
                        .addAllKeys(result.keys()));
    }

    @Override
    public void leases(Lease.All result) {
        var all = LeaseLeasesResponse.newBuilder().setHeader(header(result.header()));
        result.ids().forEach(id -> all.addLeasesBuilder().setID(id));
        print(all);
    }

    @Override
    public void events(Watch.Events result) {
        var all = WatchResponse.newBuilder().setHeader(header(result.header()));
        result.events().forEach(event -> all.addEvents(toProto(event)));
        print(all);
    }

    private static Event toProto(Watch.Event event) {
        Event.Builder builder =
                Event.newBuilder()
                        .setType(Event.EventType.valueOf(event.kind().name()))
                        .setKv(toProto(event.kv()));
        event.previous().ifPresent(kv -> builder.setPrevKv(toProto(kv)));
        return builder.build();
    }

    @Override
    public void authStatus(Users.Status result) {
        print(
                AuthStatusResponse.newBuilder()
                        .setHeader(header(result.header()))
                        .setEnabled(result.enabled())
                        .setAuthRevision(result.revision()));
    }

    /** These responses hold only a header, so they serialize like LeaseRevokeResponse. */
    @Override
    public void authChanged(String sentence, Header result) {
        leaseRevoked(0, result);
    }

    @Override
    public void users(Users.Names result) {
        print(
                AuthUserListResponse.newBuilder()
                        .setHeader(header(result.header()))
                        .addAllUsers(result.names()));
    }

    /** All lists of names serialize like AuthUserListResponse. */
    @Override
    public void roles(Users.Names result) {
        users(result);
    }

    @Override
    public void userRoles(String user, Users.Names result) {
        roles(result);
    }

    @Override
    public void role(String name, Users.Role result) {
        var role = AuthRoleGetResponse.newBuilder().setHeader(header(result.header()));
        result.permissions().forEach(permission -> role.addPerm(wire(permission)));
        print(role);
    }

    static io.jangada.api.authpb.Permission wire(Permission permission) {
        return io.jangada.api.authpb.Permission.newBuilder()
                .setKey(permission.range().key())
                .setRangeEnd(permission.range().end())
                .setPermType(
                        io.jangada.api.authpb.Permission.Type.valueOf(permission.type().name()))
                .build();
    }

    @Override
    public void alarms(Maintenance.Alarms result) {
        AlarmResponse.Builder all = AlarmResponse.newBuilder().setHeader(header(result.header()));
        for (Maintenance.Alarm alarm : result.alarms()) {
            all.addAlarms(
                    AlarmMember.newBuilder()
                            .setMemberID(alarm.memberId())
                            .setAlarm(AlarmType.valueOf(alarm.name())));
        }
        print(all);
    }

    @Override
    public void downgrade(String action, Maintenance.ClusterVersion result) {
        print(
                DowngradeResponse.newBuilder()
                        .setHeader(header(result.header()))
                        .setVersion(result.version()));
    }
}
