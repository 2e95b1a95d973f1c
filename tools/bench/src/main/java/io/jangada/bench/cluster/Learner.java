package io.jangada.bench.cluster;

import io.grpc.ManagedChannel;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.MemberPromoteRequest;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A member that joins a running cluster, with its number there and its member ID. */
public record Learner(BenchCluster cluster, int index, long id) {
    /** Adds a learner without starting its process. */
    public static Learner add(BenchCluster cluster) throws IOException {
        List<Integer> ports = LoopbackPorts.free(2);
        int index = cluster.addAddresses(ports.get(0), ports.get(1));
        var add = MemberAddRequest.newBuilder().addPeerURLs(cluster.peer(index)).setIsLearner(true);
        ManagedChannel leader = cluster.control(cluster.leader());
        // This fails until the members have been connected for five seconds.
        var added =
                Polling.until(
                        cluster.product.label + " added no learner",
                        () -> BenchCluster.attempt(() -> stub(leader).memberAdd(add.build())));
        return new Learner(cluster, index, added.getMember().getID());
    }

    /** Retries until the learner has been promoted to a voter. */
    public void promote() {
        ManagedChannel leader = cluster.control(cluster.leader());
        MemberPromoteRequest request = MemberPromoteRequest.newBuilder().setID(id).build();
        cluster.await(
                "the learner is promoted",
                () -> BenchCluster.attempt(() -> stub(leader).memberPromote(request)).isPresent());
    }

    private static ClusterGrpc.ClusterBlockingStub stub(ManagedChannel channel) {
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
    }
}
