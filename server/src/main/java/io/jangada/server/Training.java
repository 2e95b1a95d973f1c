package io.jangada.server;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.server.config.Flags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.member.MemberServer;
import io.jangada.server.member.ProcessTerminator;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The training run for the JVM's ahead-of-time (AOT) cache. It runs three members with clients and
 * a fourth member that joins and restarts, all in one process, so that the JVM records the classes
 * and hot methods of a server. The build runs it once, as {@code Training DIRECTORY SECONDS}.
 */
public final class Training {
    private static final int MEMBERS = 3;
    private static final int CLIENTS = 6;
    private static final int WATCHERS = 3;
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final int KEYS = 500;
    private static final int SNAPSHOT_ENTRIES = 100;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

    /** A run that takes longer is stuck. On a busy machine, a good one can take minutes. */
    private static final long TIMEOUT_SECONDS = 300;

    private final Path directory;
    private final List<String> cluster = new ArrayList<>();
    private final List<MemberServer> members = new ArrayList<>();

    private Training(Path directory) {
        this.directory = directory;
    }

    /** Exits with 0 if the whole run succeeded. */
    public static void main(String[] arguments) throws Exception {
        Thread timeout =
                Thread.ofPlatform()
                        .daemon()
                        .name("training-timeout")
                        .start(Training::haltAfterTimeout);
        run(Path.of(arguments[0]), TimeUnit.SECONDS.toNanos(Long.parseLong(arguments[1])));
        // The JVM writes the cache while it exits, which can take longer than the run.
        timeout.interrupt();
        System.exit(0);
    }

    /** Runs the clients for {@code nanos}, and leaves the members' data in {@code directory}. */
    static void run(Path directory, long nanos)
            throws StartupException, IOException, InterruptedException {
        new Training(directory).run(nanos);
    }

    private static void haltAfterTimeout() {
        try {
            TimeUnit.SECONDS.sleep(TIMEOUT_SECONDS);
            Runtime.getRuntime().halt(Main.EXIT_FAILURE);
        } catch (InterruptedException finished) {
            Thread.currentThread().interrupt();
        }
    }

    private void run(long nanos) throws StartupException, IOException, InterruptedException {
        for (int i = 0; i < MEMBERS; i++) {
            cluster.add("m" + i + "=" + freeUrl());
        }
        for (int i = 0; i < MEMBERS; i++) {
            members.add(start(i, "new"));
        }
        members.forEach(MemberServer::awaitReady);
        long endNanos = System.nanoTime() + nanos;
        List<Thread> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            MemberServer member = members.get(i % MEMBERS);
            clients.add(
                    Thread.ofPlatform().name("client").start(() -> runWorkload(member, endNanos)));
        }
        for (Thread client : clients) {
            client.join();
        }
        addLearner();
        restartLast();
        members.forEach(MemberServer::close);
    }

    private static String freeUrl() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "http://127.0.0.1:" + socket.getLocalPort();
        }
    }

    private MemberServer start(int i, String state) throws StartupException {
        String peer = cluster.get(i).substring(cluster.get(i).indexOf('=') + 1);
        List<String> flags =
                List.of(
                        "--name=m" + i,
                        "--data-dir=" + directory.resolve("m" + i),
                        "--listen-client-urls=http://127.0.0.1:0",
                        "--advertise-client-urls=http://127.0.0.1:9",
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=" + String.join(",", cluster),
                        "--initial-cluster-state=" + state,
                        "--strict-reconfig-check=false",
                        "--snapshot-count=" + SNAPSHOT_ENTRIES,
                        "--snapshot-catchup-entries=0");
        return MemberServer.start(
                ConfigLoader.load(Flags.read(flags, Map.of())), new ProcessTerminator());
    }

    private static ManagedChannel channel(MemberServer member) {
        return NettyChannelBuilder.forAddress(member.addresses().getFirst()).usePlaintext().build();
    }

    /**
     * Sends the most common requests until {@code endNanos}, and at least until a snapshot is due.
     */
    private static void runWorkload(MemberServer member, long endNanos) {
        ManagedChannel channel = channel(member);
        watch(channel);
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
        for (int i = 0; i < SNAPSHOT_ENTRIES || System.nanoTime() < endNanos; i++) {
            ByteString key = ByteString.copyFromUtf8("key-%03d".formatted(i % KEYS));
            PutRequest put = PutRequest.newBuilder().setKey(key).setValue(VALUE).build();
            var _ = kv.put(put);
            if (i % 4 == 0) {
                var _ = kv.range(RangeRequest.newBuilder().setKey(key).build());
            }
            if (i % 16 == 0) {
                var _ = kv.txn(replace(key, put));
            }
        }
        channel.shutdownNow();
    }

    /** Watches all keys until the channel is shut down. */
    private static void watch(ManagedChannel channel) {
        ClientCall<WatchRequest, WatchResponse> stream =
                channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        stream.start(new ClientCall.Listener<>() {}, new Metadata());
        stream.request(Integer.MAX_VALUE);
        WatchCreateRequest.Builder all =
                WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
        for (int i = 0; i < WATCHERS; i++) {
            stream.sendMessage(WatchRequest.newBuilder().setCreateRequest(all).build());
        }
    }

    private static TxnRequest replace(ByteString key, PutRequest put) {
        return TxnRequest.newBuilder()
                .addCompare(
                        Compare.newBuilder()
                                .setKey(key)
                                .setTarget(Compare.CompareTarget.CREATE)
                                .setResult(Compare.CompareResult.GREATER))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .addFailure(
                        RequestOp.newBuilder()
                                .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                .build();
    }

    /** A start that opens an engine loads other classes than one that creates it. */
    private void restartLast() throws StartupException {
        members.removeLast().close();
        members.add(start(MEMBERS, "existing"));
        boolean _ = members.getLast().awaitReady();
    }

    /** Adds a learner, which has to download a snapshot. */
    private void addLearner() throws StartupException, IOException {
        String url = freeUrl();
        ManagedChannel channel = channel(members.getFirst());
        var _ =
                ClusterGrpc.newBlockingStub(channel)
                        .memberAdd(
                                MemberAddRequest.newBuilder()
                                        .addPeerURLs(url)
                                        .setIsLearner(true)
                                        .build());
        channel.shutdownNow();
        cluster.add("m" + MEMBERS + "=" + url);
        members.add(start(MEMBERS, "existing"));
        boolean _ = members.getLast().awaitReady();
    }
}
