package io.jangada.server.etcd.lock;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;

import io.grpc.Channel;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderKey;
import io.jangada.api.v3electionpb.ProclaimRequest;
import io.jangada.api.v3lockpb.LockResponse;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Runs the lock and election tests against Jangada, and adds some that only apply to it. */
final class LockAndElectionTest extends LockAndElectionContract {

    private TestMember member;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        member = TestMember.start(directory);
        member.awaitLatestClusterVersion();
    }

    @AfterAll
    void stop() {
        member.close();
    }

    @Override
    Channel channel() {
        return member.channel();
    }

    private KeyValue only(String key) {
        return KVGrpc.newBlockingStub(channel())
                .range(RangeRequest.newBuilder().setKey(key(key)).build())
                .getKvs(0);
    }

    /** A client times out and retries, and the cancellation of its first call arrives late. */
    @Test
    void lateCancellationDoesNotRemoveTheKeyOfARetry() throws Exception {
        LockResponse first = get(lock(lease(0xd1)));
        ListenableFuture<LockResponse> abandoned = lock(lease(0xd2));
        awaitKeys(2);
        ListenableFuture<LockResponse> again = lock(0xd2);
        Await.until(() -> only("name/d2").getVersion() == 2);
        long created = only("name/d2").getCreateRevision();
        assertThat(abandoned.cancel(true)).isTrue();
        lease(0xd4); // A round trip after the cancellation.
        assertThat(only("name/d2").getCreateRevision()).isEqualTo(created);
        unlock(first.getKey());
        assertThat(get(again).getKey()).isEqualTo(key("name/d2"));
    }

    @Test
    void waiterQueuesAgainWhenALaterCallWithItsLeaseIsCancelled() throws Exception {
        LockResponse first = get(lock(lease(0xd5)));
        ListenableFuture<LockResponse> waiter = lock(lease(0xd6));
        awaitKeys(2);
        ListenableFuture<LockResponse> later = lock(0xd6);
        Await.until(() -> only("name/d6").getVersion() == 2);
        long claimed = member.replica().store().revision();
        assertThat(later.cancel(true)).isTrue();
        Await.until(() -> member.replica().store().revision() == claimed + 2);
        unlock(first.getKey());
        assertThat(get(waiter).getKey()).isEqualTo(key("name/d6"));
    }

    @Test
    void twoCallsWithOneLeaseBothGetTheLock() throws Exception {
        LockResponse first = get(lock(lease(0xd7)));
        ListenableFuture<LockResponse> earlier = lock(lease(0xd8));
        awaitKeys(2);
        ListenableFuture<LockResponse> later = lock(0xd8);
        Await.until(() -> only("name/d8").getVersion() == 2);
        unlock(first.getKey());
        assertThat(get(earlier).getKey()).isEqualTo(key("name/d8"));
        assertThat(get(later).getKey()).isEqualTo(key("name/d8"));
    }

    @Test
    void proclaimWithoutLeaseKeepsTheLease() throws Exception {
        ElectionGrpc.ElectionBlockingStub election = ElectionGrpc.newBlockingStub(channel());
        LeaderKey leader = election.campaign(campaign(lease(0xd3), "one")).getLeader();
        var _ =
                election.proclaim(
                        ProclaimRequest.newBuilder()
                                .setLeader(leader.toBuilder().clearLease())
                                .setValue(key("two"))
                                .build());
        assertThat(only("name/d3").getValue()).isEqualTo(key("two"));
        assertThat(only("name/d3").getLease()).isEqualTo(0xd3);
    }
}
