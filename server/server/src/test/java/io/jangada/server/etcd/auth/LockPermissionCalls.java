package io.jangada.server.etcd.auth;

import io.grpc.Channel;
import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.ElectionGrpc.ElectionBlockingStub;
import io.jangada.api.v3electionpb.LeaderKey;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.ProclaimRequest;
import io.jangada.api.v3electionpb.ResignRequest;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockGrpc.LockBlockingStub;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.UnlockRequest;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** The lock and election calls of {@link PermissionMatrix}. They use the lease of the key a. */
final class LockPermissionCalls {
    /** An election that has a leader from the start, so that Observe has something to return. */
    static final String ELECTION_WITH_LEADER = "bb";

    private LockPermissionCalls() {}

    static void callAll(PermissionMatrix matrix, Channel channel) throws Exception {
        LockBlockingStub locks =
                LockGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
        ElectionBlockingStub elections =
                ElectionGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
        for (String name : List.of("b", "z")) {
            LockRequest lock =
                    LockRequest.newBuilder()
                            .setName(PermissionMatrix.text(name))
                            .setLease(PermissionMatrix.LEASE_OF_A)
                            .build();
            LeaderKey former =
                    LeaderKey.newBuilder()
                            .setName(lock.getName())
                            .setKey(PermissionMatrix.text(name + "/a"))
                            .setLease(lock.getLease())
                            .setRev(1)
                            .build();
            matrix.call("lock " + name, () -> locks.lock(lock));
            matrix.call(
                    "unlock " + name,
                    () -> locks.unlock(UnlockRequest.newBuilder().setKey(former.getKey()).build()));
            matrix.call(
                    "campaign under " + name,
                    () ->
                            elections.campaign(
                                    CampaignRequest.newBuilder()
                                            .setName(lock.getName())
                                            .setLease(lock.getLease())
                                            .build()));
            matrix.call(
                    "proclaim under " + name,
                    () ->
                            elections.proclaim(
                                    ProclaimRequest.newBuilder().setLeader(former).build()));
            matrix.call(
                    "resign under " + name,
                    () -> elections.resign(ResignRequest.newBuilder().setLeader(former).build()));
        }
        LeaderRequest led =
                LeaderRequest.newBuilder()
                        .setName(PermissionMatrix.text(ELECTION_WITH_LEADER))
                        .build();
        matrix.call(
                "observe the leader",
                () -> elections.observe(led).hasNext() ? "OK" : "no response");
    }
}
