package io.jangada.server.etcd.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseLeasesRequest;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.CampaignResponse;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderKey;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.LeaderResponse;
import io.jangada.api.v3electionpb.ProclaimRequest;
import io.jangada.api.v3electionpb.ResignRequest;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.LockResponse;
import io.jangada.api.v3lockpb.UnlockRequest;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Tests of locks and elections that run against both Jangada and etcd. They share one server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LockAndElectionContract {
    private static final ByteString NAME = ByteString.copyFromUtf8("name");

    abstract Channel channel();

    /** Every key belongs to a lease, and no two tests use the same lease ID. */
    @AfterEach
    void revokeAllLeases() throws InterruptedException {
        LeaseGrpc.newBlockingStub(channel())
                .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                .getLeasesList()
                .forEach(lease -> revoke(lease.getID()));
        awaitKeys(0);
    }

    long lease(long id) {
        return LeaseGrpc.newBlockingStub(channel())
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build())
                .getID();
    }

    private void revoke(long id) {
        var _ =
                LeaseGrpc.newBlockingStub(channel())
                        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    ListenableFuture<LockResponse> lock(long lease) {
        return LockGrpc.newFutureStub(channel())
                .lock(LockRequest.newBuilder().setName(NAME).setLease(lease).build());
    }

    void unlock(ByteString key) {
        var _ =
                LockGrpc.newBlockingStub(channel())
                        .unlock(UnlockRequest.newBuilder().setKey(key).build());
    }

    static <T> T get(ListenableFuture<T> call) throws Exception {
        return call.get(30, TimeUnit.SECONDS);
    }

    static ByteString key(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** Waits until {@code count} keys are queued for the lock, so that their order is known. */
    void awaitKeys(long count) throws InterruptedException {
        RangeRequest all =
                RangeRequest.newBuilder()
                        .setKey(key("name/"))
                        .setRangeEnd(key("name0"))
                        .setCountOnly(true)
                        .build();
        Await.until(() -> KVGrpc.newBlockingStub(channel()).range(all).getCount() == count);
    }

    @Test
    void grantsLockInRequestOrder() throws Exception {
        LockResponse first = get(lock(lease(0xa1)));
        assertThat(first.getKey()).isEqualTo(key("name/a1"));
        assertThat(first.getHeader().getRevision()).isPositive();
        ListenableFuture<LockResponse> second = lock(lease(0xa2));
        awaitKeys(2);
        ListenableFuture<LockResponse> third = lock(lease(0xa3));
        awaitKeys(3);
        assertThat(second).isNotDone();
        unlock(first.getKey());
        assertThat(get(second).getKey()).isEqualTo(key("name/a2"));
        assertThat(third).isNotDone();
        revoke(0xa2);
        assertThat(get(third).getKey()).isEqualTo(key("name/a3"));
        assertThat(get(lock(0xa3)).getKey()).as("already held").isEqualTo(key("name/a3"));
        unlock(key("name/a3"));
        unlock(key("name/a3"));
        awaitKeys(0);
    }

    @Test
    void cancelledWaiterDoesNotBlockOthers() throws Exception {
        LockResponse first = get(lock(lease(0xb1)));
        ListenableFuture<LockResponse> second = lock(lease(0xb2));
        awaitKeys(2);
        ListenableFuture<LockResponse> third = lock(lease(0xb3));
        awaitKeys(3);
        assertThat(second.cancel(true)).isTrue();
        awaitKeys(2);
        unlock(first.getKey());
        assertThat(get(third).getKey()).isEqualTo(key("name/b3"));
    }

    /** The holder requests the lock again and cancels that call. */
    @Test
    void holderKeepsLockWhenASecondRequestIsCancelled() throws Exception {
        RangeRequest holderKey =
                RangeRequest.newBuilder().setKey(get(lock(lease(0xb4))).getKey()).build();
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel());
        long since = kv.range(holderKey).getKvs(0).getCreateRevision();
        for (int i = 0; i < 100; i++) {
            ListenableFuture<LockResponse> again = lock(0xb4);
            LockSupport.parkNanos(i * 20_000L);
            again.cancel(true);
        }
        assertThat(get(lock(0xb4)).getKey()).isEqualTo(holderKey.getKey());
        assertThat(kv.range(holderKey).getKvs(0).getCreateRevision()).isEqualTo(since);
    }

    @Test
    void secondCampaignWithTheSameLeaseKeepsTheKeyAndSetsTheValue() throws Exception {
        ElectionGrpc.ElectionBlockingStub election = ElectionGrpc.newBlockingStub(channel());
        LeaderKey leader = election.campaign(campaign(lease(0xb6), "one")).getLeader();

        assertThat(election.campaign(campaign(0xb6, "one")).getLeader()).isEqualTo(leader);
        assertThat(get(lock(0xb6)).getKey()).isEqualTo(leader.getKey());
        LeaderRequest leaderRequest = LeaderRequest.newBuilder().setName(NAME).build();
        assertThat(election.leader(leaderRequest).getKv().getValue()).isEqualTo(key("one"));

        assertThat(election.campaign(campaign(0xb6, "two")).getLeader()).isEqualTo(leader);

        assertThat(election.leader(leaderRequest).getKv().getValue()).isEqualTo(key("two"));
    }

    @Test
    void createsLeaseIfNoneIsGivenAndRejectsUnknownLease() throws Exception {
        assertThat(get(lock(0)).getKey().toStringUtf8()).matches("name/[0-9a-f]+");
        assertThatThrownBy(() -> get(lock(0xdead)))
                .hasMessageContaining("UNKNOWN: etcdserver: requested lease not found");
    }

    CampaignRequest campaign(long lease, String value) {
        return CampaignRequest.newBuilder()
                .setName(NAME)
                .setLease(lease)
                .setValue(key(value))
                .build();
    }

    private static String next(Iterator<LeaderResponse> observed) {
        return observed.next().getKv().getValue().toStringUtf8();
    }

    @Test
    void electsObservesAndReplacesLeader() throws Exception {
        ElectionGrpc.ElectionBlockingStub election = ElectionGrpc.newBlockingStub(channel());
        LeaderRequest leaderRequest = LeaderRequest.newBuilder().setName(NAME).build();
        assertThatThrownBy(() -> election.leader(leaderRequest))
                .hasMessage("UNKNOWN: election: no leader");
        Iterator<LeaderResponse> observed = election.observe(leaderRequest);

        CampaignResponse won = election.campaign(campaign(lease(0xc1), "one"));
        LeaderKey leader = won.getLeader();
        assertThat(leader.getName()).isEqualTo(NAME);
        assertThat(leader.getKey()).isEqualTo(key("name/c1"));
        assertThat(leader.getLease()).isEqualTo(0xc1);
        assertThat(election.leader(leaderRequest).getKv().getCreateRevision())
                .isEqualTo(leader.getRev());
        assertThat(next(observed)).isEqualTo("one");

        var _ =
                election.proclaim(
                        ProclaimRequest.newBuilder().setLeader(leader).setValue(key("1")).build());
        assertThat(next(observed)).isEqualTo("1");
        ListenableFuture<CampaignResponse> second =
                ElectionGrpc.newFutureStub(channel()).campaign(campaign(lease(0xc2), "two"));
        awaitKeys(2);
        assertThat(election.leader(leaderRequest).getKv().getValue().toStringUtf8()).isEqualTo("1");

        ResignRequest resigned = ResignRequest.newBuilder().setLeader(leader).build();
        assertThat(election.resign(resigned).getHeader().getRevision()).isPositive();
        assertThat(get(second).getLeader().getKey()).isEqualTo(key("name/c2"));
        assertThat(next(observed)).isEqualTo("two");
        assertThat(election.resign(resigned).hasHeader()).as("again").isTrue();
        assertThatThrownBy(() ->
                        election.proclaim(ProclaimRequest.newBuilder().setLeader(leader).build()))
                .hasMessage("UNKNOWN: election: not leader");
        assertThatThrownBy(() -> election.resign(ResignRequest.getDefaultInstance()))
                .hasMessage("UNKNOWN: \"leader\" field must be provided");
    }
}
