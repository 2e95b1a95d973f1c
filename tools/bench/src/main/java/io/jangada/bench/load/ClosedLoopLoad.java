package io.jangada.bench.load;

import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.GoClient;
import io.jangada.bench.report.LoadMeasurement;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Closed-loop load from etcd's Go client, for Jangada and etcd alike: each client has one request
 * in flight, and 50 share a connection. Keys have 24 bytes, and values are random.
 */
public record ClosedLoopLoad(BenchCluster cluster, int keys, int valueBytes) {
    public static final int KEYS = 100_000;
    static final int VALUE_BYTES = 256;

    /** The operation that the clients perform. */
    public enum OperationKind {
        PUT("put"),
        GET("get"),

        /** Each client renews its own lease. */
        RENEW("lease"),

        /** Not a closed loop: the clients watch the puts of one writer. */
        WATCH("watch");

        public final String label;

        OperationKind(String label) {
            this.label = label;
        }
    }

    public ClosedLoopLoad(BenchCluster cluster) {
        this(cluster, KEYS);
    }

    public ClosedLoopLoad(BenchCluster cluster, int keys) {
        this(cluster, keys, VALUE_BYTES);
    }

    /** Writes every key once, so that both products hold the same data however fast they are. */
    public void fill() throws IOException, InterruptedException {
        var _ = ask("fill", Map.of());
    }

    /** Runs {@code clients} clients for {@code seconds}; throws if any operation fails. */
    public LoadMeasurement run(OperationKind kind, int clients, boolean leaderOnly, double seconds)
            throws IOException, InterruptedException {
        if (kind == OperationKind.WATCH) {
            return new WatchLoad(cluster).run(clients, seconds).events();
        }
        return ask(
                        kind.label,
                        Map.of("clients", clients, "leaderOnly", leaderOnly, "seconds", seconds))
                .load();
    }

    /** Has {@code clients} clients on all members make {@code puts} puts together. */
    public void put(int clients, int puts) throws IOException, InterruptedException {
        var _ = ask(OperationKind.PUT.label, Map.of("clients", clients, "operations", puts));
    }

    /**
     * Compacts overwritten revisions, so that growing history distorts neither product's results.
     */
    public void compact() {
        RangeRequest read = RangeRequest.newBuilder().setKey(BenchCluster.READY).build();
        long revision = KvRequests.stub(cluster.control()).range(read).getHeader().getRevision();
        KvRequests.stub(cluster.control()).compact(KvRequests.physicalCompaction(revision));
    }

    /**
     * Reads all keys back and returns how many were acknowledged; throws if one has the wrong
     * revision.
     */
    public long verify() throws IOException, InterruptedException {
        return ask("verify", Map.of()).result().getAsLong();
    }

    private GoClient.Reply ask(String action, Map<String, Object> fields)
            throws IOException, InterruptedException {
        Map<String, Object> all = new HashMap<>(fields);
        all.put("keys", keys);
        all.put("valueBytes", valueBytes);
        return cluster.goClient.ask(action, all);
    }
}
