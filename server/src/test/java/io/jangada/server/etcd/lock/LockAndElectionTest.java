package io.jangada.server.etcd.lock;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;

import io.grpc.Channel;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderKey;
import io.jangada.api.v3electionpb.ProclaimRequest;
import io.jangada.api.v3lockpb.LockResponse;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/** Runs the lock and election tests against Jangada, and adds some that only apply to it. */
final class LockAndElectionTest extends LockAndElectionContract {

    private TestMember member;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        member = TestMember.start(directory);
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

    private long entries() {
        return MaintenanceGrpc.newBlockingStub(channel())
                .status(StatusRequest.getDefaultInstance())
                .getRaftIndex();
    }

    /** A client times out and retries, and the cancellation of its first call arrives late. */
    @Test
    void lateCancellationDoesNotRemoveTheKeyOfARetry() throws Exception {
        LockResponse first = get(lock(lease(0xd1)));
        ListenableFuture<LockResponse> abandoned = lock(lease(0xd2));
        awaitKeys(2);
        long before = entries();
        ListenableFuture<LockResponse> again = lock(0xd2);
        while (entries() == before) {
            LockSupport.parkNanos(2_000_000);
        }
        assertThat(abandoned.cancel(true)).isTrue();
        lease(0xd4); // A round trip after the cancellation.
        assertThat(only("name/d2").getVersion()).isOne();
        unlock(first.getKey());
        assertThat(get(again).getKey()).isEqualTo(key("name/d2"));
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
