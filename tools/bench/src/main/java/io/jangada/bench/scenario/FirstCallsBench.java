package io.jangada.bench.scenario;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.Polling;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.testing.cluster.MemberHosts;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Times the first calls of a new single member, from the moment that it reports itself healthy. */
public final class FirstCallsBench {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final int TIMEOUT_MILLIS = 60_000;

    /** More frequent health checks would warm the member up. */
    private static final long HEALTH_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * @param transactionMillis includes the connection
     * @param watchMillis until the watch is created, on the same connection
     */
    public record FirstCalls(double transactionMillis, double watchMillis) {}

    private FirstCallsBench() {}

    /** Starts a member with {@code command}, and measures it. */
    public static FirstCalls run(ServerProduct product, List<String> command, Path directory)
            throws IOException {
        try (BenchCluster member =
                new BenchCluster(product, directory, 1, MemberHosts.LOOPBACK, null, List.of())) {
            member.start(0, member.command(0, member.data(0), command));
            Polling.untilTrue(
                    command.getFirst() + " did not become healthy", () -> isHealthy(member));
            TxnRequest.Builder create = TxnRequest.newBuilder();
            create.addCompareBuilder()
                    .setKey(KEY)
                    .setTarget(Compare.CompareTarget.CREATE)
                    .setCreateRevision(0);
            create.addSuccessBuilder().getRequestPutBuilder().setKey(KEY);
            WatchRequest.Builder watch = WatchRequest.newBuilder();
            watch.getCreateRequestBuilder().setKey(KEY);
            CallOptions options =
                    CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);

            long startNanos = System.nanoTime();
            ClientCalls.blockingUnaryCall(
                    member.control(), KVGrpc.getTxnMethod(), options, create.build());
            long committedNanos = System.nanoTime();
            var _ =
                    ClientCalls.blockingServerStreamingCall(
                                    member.control(),
                                    WatchGrpc.getWatchMethod(),
                                    options,
                                    watch.build())
                            .next();
            return new FirstCalls(
                    (committedNanos - startNanos) / 1e6,
                    (System.nanoTime() - committedNanos) / 1e6);
        }
    }

    private static boolean isHealthy(BenchCluster member) {
        LockSupport.parkNanos(HEALTH_INTERVAL_NANOS);
        try {
            var check =
                    (HttpURLConnection)
                            URI.create(member.clientUrl(0) + "/health")
                                    .toURL()
                                    .openConnection(Proxy.NO_PROXY);
            check.setReadTimeout(TIMEOUT_MILLIS);
            check.setRequestProperty("Connection", "close");
            return check.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notListening) {
            return false;
        }
    }
}
