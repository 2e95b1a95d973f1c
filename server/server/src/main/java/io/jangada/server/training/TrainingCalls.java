package io.jangada.server.training;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.KVGrpc.KVBlockingStub;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseLeasesRequest;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchCancelRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchProgressRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.health.HealthCheckRequest;
import io.jangada.api.health.HealthGrpc;
import io.jangada.api.health.HealthListRequest;
import io.jangada.api.internal.SessionMetadata;
import io.jangada.api.jangadapb.KeyListRequest;
import io.jangada.api.jangadapb.KeyUsageRequest;
import io.jangada.api.jangadapb.KeysGrpc;
import io.jangada.api.jangadapb.SessionCheckRequest;
import io.jangada.api.jangadapb.SessionCloseRequest;
import io.jangada.api.jangadapb.SessionGrpc;
import io.jangada.api.jangadapb.SessionOpenRequest;
import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderKey;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.ProclaimRequest;
import io.jangada.api.v3electionpb.ResignRequest;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.LockResponse;
import io.jangada.api.v3lockpb.UnlockRequest;

import java.util.List;
import java.util.function.IntConsumer;

/**
 * The client in the {@link Training} run that makes an application's less frequent calls, one kind
 * in each step. Without them, the first such call would discard code that was compiled for puts.
 */
final class TrainingCalls implements IntConsumer {
    private static final int KEYS = 50;
    private static final int VALUE_BYTES = 100;
    private static final int STREAMED_VALUE_BYTES = 1 << 20;
    private static final long LEASE_SECONDS = 60;

    private final Channel channel;
    private final KVBlockingStub kv;
    private final String prefix;
    private final List<Runnable> kinds =
            List.of(
                    this::writeAndRead,
                    this::scan,
                    this::watch,
                    this::lease,
                    this::lock,
                    this::elect,
                    this::writeInSession,
                    this::monitor,
                    this::putAndGetLargeValue,
                    this::delete);

    /** Gives a repeated step a lock and an election of its own. */
    private int attempts;

    TrainingCalls(String prefix, Channel channel) {
        this.channel = channel;
        this.kv = KVGrpc.newBlockingStub(channel);
        this.prefix = prefix;
    }

    @Override
    public void accept(int step) {
        attempts++;
        kinds.get(step % kinds.size()).run();
    }

    private void writeAndRead() {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        TxnRequest.Builder gets = TxnRequest.newBuilder();
        for (int i = 0; i < KEYS; i++) {
            puts.addSuccessBuilder().setRequestPut(put(i, VALUE_BYTES));
            gets.addSuccessBuilder().getRequestRangeBuilder().setKey(key(i));
        }
        puts.addCompareBuilder().setKey(key(KEYS)).setTarget(Compare.CompareTarget.VERSION);
        gets.addCompareBuilder()
                .setKey(key(0))
                .setTarget(Compare.CompareTarget.VALUE)
                .setResult(Compare.CompareResult.NOT_EQUAL)
                .setValue(key(0));
        var _ = kv.txn(puts.build());
        var _ = kv.txn(gets.build());
    }

    private void scan() {
        RangeRequest.Builder sorted =
                all().setSortTarget(RangeRequest.SortTarget.MOD)
                        .setSortOrder(RangeRequest.SortOrder.DESCEND);
        var _ = kv.range(sorted.setLimit(KEYS / 5).build());
        var _ = kv.range(all().setMinModRevision(2).build());
        var _ = kv.range(all().setKeysOnly(true).build());
        kv.rangeStream(all().build()).forEachRemaining(_ -> {});
        KeysGrpc.KeysBlockingStub keys = KeysGrpc.newBlockingStub(channel);
        var _ = keys.list(KeyListRequest.newBuilder().setPrefix(copyFromUtf8(prefix)).build());
        var _ = keys.usage(KeyUsageRequest.newBuilder().setPrefix(copyFromUtf8(prefix)).build());
    }

    /** Half of the watchers start in the past. */
    private void watch() {
        long revision = kv.put(put(0, VALUE_BYTES).build()).getHeader().getRevision();
        ClientCall<WatchRequest, ?> stream =
                TrainingWorkload.open(channel, WatchGrpc.getWatchMethod());
        try {
            for (int i = 0; i < KEYS / 2; i++) {
                WatchRequest.Builder create = WatchRequest.newBuilder();
                create.getCreateRequestBuilder().setKey(key(0)).setStartRevision(i % 2 * revision);
                stream.sendMessage(create.build());
            }
            var _ = kv.put(put(0, VALUE_BYTES).build());
            stream.sendMessage(
                    WatchRequest.newBuilder()
                            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                            .build());
            stream.sendMessage(
                    WatchRequest.newBuilder()
                            .setCancelRequest(WatchCancelRequest.getDefaultInstance())
                            .build());
            var _ = kv.put(put(0, VALUE_BYTES).build());
        } finally {
            stream.cancel("the watches are done", null);
        }
    }

    private void lease() {
        LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(channel);
        long id = grantLease();
        var _ = kv.put(put(1, VALUE_BYTES).setLease(id).build());
        ClientCall<LeaseKeepAliveRequest, ?> renewals =
                TrainingWorkload.open(channel, LeaseGrpc.getLeaseKeepAliveMethod());
        for (int i = 0; i < KEYS / 10; i++) {
            renewals.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(id).build());
            var _ =
                    leases.leaseTimeToLive(
                            LeaseTimeToLiveRequest.newBuilder()
                                    .setID(id)
                                    .setKeys(i % 2 == 0)
                                    .build());
        }
        renewals.halfClose();
        var _ = leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance());
        revokeLease(id);
    }

    private void lock() {
        LockGrpc.LockBlockingStub locks = LockGrpc.newBlockingStub(channel);
        long lease = grantLease();
        LockResponse held =
                locks.lock(LockRequest.newBuilder().setName(newName()).setLease(lease).build());
        var _ = locks.unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());
        revokeLease(lease);
    }

    private void elect() {
        ElectionGrpc.ElectionBlockingStub elections = ElectionGrpc.newBlockingStub(channel);
        long lease = grantLease();
        LeaderRequest query = LeaderRequest.newBuilder().setName(newName()).build();
        ClientCall<LeaderRequest, ?> observer =
                TrainingWorkload.open(channel, ElectionGrpc.getObserveMethod());
        try {
            observer.sendMessage(query);
            observer.halfClose();
            var campaign = CampaignRequest.newBuilder().setName(query.getName()).setLease(lease);
            LeaderKey leader = elections.campaign(campaign.build()).getLeader();
            var _ = elections.proclaim(ProclaimRequest.newBuilder().setLeader(leader).build());
            var _ = elections.leader(query);
            var _ = elections.resign(ResignRequest.newBuilder().setLeader(leader).build());
        } finally {
            observer.cancel("the election is over", null);
        }
        revokeLease(lease);
    }

    private void writeInSession() {
        SessionGrpc.SessionBlockingStub sessions = SessionGrpc.newBlockingStub(channel);
        String id =
                sessions.open(SessionOpenRequest.newBuilder().setTTL(LEASE_SECONDS).build())
                        .getID();
        for (int sequence = 1; sequence <= KEYS / 10; sequence++) {
            Metadata headers = new Metadata();
            headers.put(SessionMetadata.SESSION, id);
            headers.put(SessionMetadata.SEQUENCE, Integer.toString(sequence));
            headers.put(SessionMetadata.FIRST_INCOMPLETE, Integer.toString(sequence));
            ClientInterceptor inSession = MetadataUtils.newAttachHeadersInterceptor(headers);
            var _ =
                    sessions.withInterceptors(inSession)
                            .check(SessionCheckRequest.getDefaultInstance());
            var _ = kv.withInterceptors(inSession).put(put(2, VALUE_BYTES).build());
        }
        var _ = sessions.close(SessionCloseRequest.newBuilder().setID(id).build());
    }

    private void monitor() {
        var maintenance = MaintenanceGrpc.newBlockingStub(channel);
        var _ = maintenance.status(StatusRequest.getDefaultInstance());
        var _ = maintenance.alarm(AlarmRequest.getDefaultInstance());
        var _ =
                ClusterGrpc.newBlockingStub(channel)
                        .memberList(MemberListRequest.getDefaultInstance());
        HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(channel);
        ClientCall<HealthCheckRequest, ?> changes =
                TrainingWorkload.open(channel, HealthGrpc.getWatchMethod());
        try {
            changes.sendMessage(HealthCheckRequest.getDefaultInstance());
            changes.halfClose();
            var _ = health.check(HealthCheckRequest.getDefaultInstance());
            var _ = health.list(HealthListRequest.getDefaultInstance());
        } finally {
            changes.cancel("the health is known", null);
        }
    }

    private void putAndGetLargeValue() {
        var _ = kv.put(put(0, STREAMED_VALUE_BYTES).build());
        var _ = kv.range(RangeRequest.newBuilder().setKey(key(0)).build());
    }

    private void delete() {
        DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder();
        var _ = kv.deleteRange(delete.clone().setKey(key(2)).setPrevKv(true).build());
        var _ =
                kv.deleteRange(
                        delete.setKey(all().getKey()).setRangeEnd(all().getRangeEnd()).build());
    }

    private long grantLease() {
        return LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
                .getID();
    }

    private void revokeLease(long id) {
        var _ =
                LeaseGrpc.newBlockingStub(channel)
                        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    private RangeRequest.Builder all() {
        return RangeRequest.newBuilder()
                .setKey(copyFromUtf8(prefix))
                .setRangeEnd(TrainingWorkload.endOf(prefix));
    }

    private PutRequest.Builder put(int number, int valueBytes) {
        return PutRequest.newBuilder()
                .setKey(key(number))
                .setValue(ByteString.copyFrom(new byte[valueBytes]));
    }

    private ByteString key(int number) {
        return copyFromUtf8(prefix + "key-" + number);
    }

    private ByteString newName() {
        return copyFromUtf8(prefix + "name-" + attempts);
    }
}
