package io.jangada.e2e.failover;

import io.jangada.e2e.support.ClusterHistoryChecker;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.EngineActivity;
import io.jangada.e2e.support.HistoryClients;
import io.jangada.e2e.support.NetworkNamespaces;
import io.jangada.e2e.support.SkewedClocks;
import io.jangada.e2e.support.Strace;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Injects random faults into a new cluster and checks the clients' history against the members. */
final class RandomFaultsScenario {
    private final NetworkNamespaces network = new NetworkNamespaces();
    private final SkewedClocks clocks = new SkewedClocks(network);
    private final EndToEndCluster cluster = EndToEndCluster.in(clocks, EngineActivity.flags());

    /** Runs for {@code limit} and adds the numbers of faults and puts to {@code counts}. */
    void run(long seed, Duration limit, Map<String, Long> counts) throws IOException {
        Strace.require();
        cluster.startAll();
        try (HistoryClients clients = new HistoryClients(cluster, seed)) {
            ClusterHistoryChecker checker = new ClusterHistoryChecker(cluster);
            new ProcessFaultInjector(cluster, network, clocks, seed, counts).run(clients, limit);
            checker.checkAll(clients);
            counts.merge("puts acknowledged", clients.acknowledged(), Long::sum);
        } catch (AssertionError | RuntimeException failed) {
            cluster.showLogs();
            throw failed;
        } finally {
            cluster.shutDown();
        }
    }
}
