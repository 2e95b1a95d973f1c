package io.jangada.server.etcd.lock;

import static io.jangada.server.etcd.lock.LockAndElectionContract.get;
import static io.jangada.server.etcd.lock.LockAndElectionContract.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;

import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.LockResponse;
import io.jangada.api.v3lockpb.UnlockRequest;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A client waits for a lock at a member that then stops applying the log. */
@Tag("long")
final class LockFailoverTest {
    private final List<TestMember> members = new ArrayList<>();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    private TestMember healthy;
    private TestMember stuck;
    private LockResponse holder;
    private ListenableFuture<LockResponse> waiter;
    private ListenableFuture<LockResponse> next;

    @BeforeEach
    void queueThreeClients(@TempDir Path folder) throws Exception {
        List<Integer> ports = FreePorts.free(3);
        for (int i = 0; i < ports.size(); i++) {
            members.add(TestMember.launch(folder, ports, i, "--election-timeout=1000"));
        }
        members.forEach(TestMember::awaitReady);
        members.forEach(TestMember::awaitLatestClusterVersion);
        members.sort(Comparator.comparing(each -> each.replica().isLeader()));
        stuck = members.getFirst();
        healthy = members.getLast();
        for (long id = 1; id <= 3; id++) {
            var grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build();
            var _ = LeaseGrpc.newBlockingStub(healthy.channel()).leaseGrant(grant);
        }
        holder = get(lock(healthy, 1));
        waiter = lock(stuck, 2);
        Await.until(() -> stuck.replica().store().keys() == 2);
        next = lock(healthy, 3);
        Await.until(() -> stuck.replica().store().keys() == 3);
    }

    @AfterEach
    void stop() {
        resumed.complete(true);
        members.forEach(TestMember::close);
    }

    private static ListenableFuture<LockResponse> lock(TestMember member, long lease) {
        return LockGrpc.newFutureStub(member.channel())
                .lock(LockRequest.newBuilder().setName(key("job")).setLease(lease).build());
    }

    private void unlock(LockResponse held) {
        var _ =
                LockGrpc.newBlockingStub(healthy.channel())
                        .unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());
    }

    @Test
    void lateWithdrawalLeavesTheLockOfARepeatedCall() throws Exception {
        ListenableFuture<LockResponse> repeated = lock(healthy, 2);
        stuck.stallApply(resumed);
        unlock(holder);
        LockResponse held = get(repeated);
        long index = healthy.replica().status().lastApplied();
        waiter.cancel(true);
        resumed.complete(true);
        Await.until(() -> healthy.replica().status().lastApplied() > index);

        assertThat(healthy.replica().store().keys()).isEqualTo(2);
        assertThat(next).isNotDone();
        unlock(held);
        assertThat(get(next).getKey()).isEqualTo(key("job/3"));
    }

    @Test
    void refusedCallGivesUpAKeyThatHasBecomeTheOldest() throws Exception {
        stuck.stallApply(resumed);
        unlock(holder);
        assertThatThrownBy(() -> get(waiter)).hasMessageContaining("request timed out");
        resumed.complete(true);

        assertThat(get(next).getKey()).isEqualTo(key("job/3"));
    }
}
