package io.jangada.server;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The clients of one member in the {@link Training} run. They send the most common requests, many
 * at a time, so that the JVM also records the code that handles batches.
 */
final class TrainingWorkload {
    /** Each client sends at least this many puts. */
    static final int PUTS_MIN = 20;

    static final int CLIENTS = 16;

    private static final int WATCHERS = 3;
    private static final int KEYS = 500;
    private static final ByteString WATCHED_FROM = ByteString.copyFromUtf8("key-1");
    private static final ByteString WATCHED_TO = ByteString.copyFromUtf8("key-2");
    private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);
    private static final int PAGE_KEYS = 10;
    private static final long DEADLINE_SECONDS = 60;

    private final ManagedChannel channel;
    private final List<Thread> clients = new ArrayList<>();

    /** Starts clients that run until {@code endNanos}. They wait for the member to listen. */
    TrainingWorkload(InetSocketAddress member, long endNanos) {
        channel = connect(member);
        watch();
        for (int i = 0; i < CLIENTS; i++) {
            int firstKey = i * KEYS / CLIENTS;
            clients.add(Thread.ofPlatform().name("client").start(() -> run(firstKey, endNanos)));
        }
    }

    static ManagedChannel connect(InetSocketAddress member) {
        return NettyChannelBuilder.forAddress(member)
                .usePlaintext()
                .directExecutor()
                .disableRetry()
                .build();
    }

    void await() throws InterruptedException {
        for (Thread client : clients) {
            client.join();
        }
        channel.shutdownNow();
    }

    private void run(int firstKey, long endNanos) {
        KVGrpc.KVBlockingStub plain = KVGrpc.newBlockingStub(channel).withWaitForReady();
        for (int i = 0; i < PUTS_MIN || System.nanoTime() - endNanos < 0; i++) {
            KVGrpc.KVBlockingStub kv =
                    i % 2 == 0
                            ? plain
                            : plain.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
            ByteString key = ByteString.copyFromUtf8("key-" + (firstKey + i) % KEYS);
            PutRequest put = PutRequest.newBuilder().setKey(key).setValue(VALUE).build();
            RangeRequest.Builder get = RangeRequest.newBuilder().setKey(key);
            var _ = kv.put(put);
            if (i % 3 == 0) {
                var _ = kv.range(get.build());
            }
            if (i % 7 == 0) {
                var _ = kv.txn(replace(key, put));
            }
            if (i % 19 == 0) {
                var _ =
                        kv.range(
                                get.setRangeEnd(ByteString.copyFromUtf8("l"))
                                        .setLimit(PAGE_KEYS)
                                        .build());
            }
        }
    }

    /** Watches some keys until the channel is shut down. */
    private void watch() {
        ClientCall<WatchRequest, WatchResponse> stream =
                channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT.withWaitForReady());
        stream.start(new ClientCall.Listener<>() {}, new Metadata());
        stream.request(Integer.MAX_VALUE);
        WatchCreateRequest.Builder range =
                WatchCreateRequest.newBuilder().setKey(WATCHED_FROM).setRangeEnd(WATCHED_TO);
        for (int i = 0; i < WATCHERS; i++) {
            stream.sendMessage(WatchRequest.newBuilder().setCreateRequest(range).build());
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
}
