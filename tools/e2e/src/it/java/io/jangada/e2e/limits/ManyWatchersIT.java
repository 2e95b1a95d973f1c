package io.jangada.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JsonClient;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ten thousand watchers on one member with a heap of 512 MiB, plus ten thousand whose clients read
 * none of their 100 GiB of events. In CI, WatchServiceTest and EveryRouteIT cover watchers that do
 * not read.
 */
@Tag("slow")
final class ManyWatchersIT {
    private static final int STREAMS = 10;
    private static final int WATCHERS = 1000;
    private static final int PUTS = 100;
    private static final ByteString SMALL = ByteString.copyFromUtf8("small");
    private static final ByteString LARGE = ByteString.copyFromUtf8("large");

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of();

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final AtomicInteger created = new AtomicInteger();
    private final AtomicInteger inOrder = new AtomicInteger();
    private final AtomicInteger outOfOrder = new AtomicInteger();

    @Test
    void readingWatchersGetEveryEventOnceAndInOrder() throws Exception {
        try {
            for (int i = 0; i < STREAMS; i++) {
                watch(SMALL, Integer.MAX_VALUE);
                watch(LARGE, WATCHERS);
            }
            Await.until("all watchers are created", () -> created.get() == 2 * STREAMS * WATCHERS);
            for (int i = 0; i < PUTS; i++) {
                CLUSTER.client().put(LARGE, ByteString.copyFrom(new byte[100 << 10]));
                CLUSTER.client().put(SMALL, SMALL);
            }
            Await.until(
                    "all events have arrived", () -> inOrder.get() == STREAMS * WATCHERS * PUTS);
            assertThat(outOfOrder).hasValue(0);
            assertThat(new JsonClient(CLUSTER).get(0, "/metrics"))
                    .contains("\netcd_debugging_mvcc_watcher_total 20000")
                    .contains("\netcd_debugging_mvcc_slow_watcher_total 10000");
            HostileClientsIT.assertAliveWithoutOutOfMemory(CLUSTER);
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /**
     * Creates watchers on a new connection, from which only {@code responsesToRead} responses are
     * read.
     */
    private void watch(ByteString key, int responsesToRead) {
        channels.add(NettyChannelBuilder.forTarget(CLUSTER.endpoint(0)).usePlaintext().build());
        ClientCall<WatchRequest, WatchResponse> stream =
                channels.getLast().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        long[] versions = new long[WATCHERS];
        stream.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(WatchResponse response) {
                        created.addAndGet(response.getCreated() ? 1 : 0);
                        for (Event event : response.getEventsList()) {
                            long next = ++versions[(int) response.getWatchId()];
                            (event.getKv().getVersion() == next ? inOrder : outOfOrder)
                                    .incrementAndGet();
                        }
                    }
                },
                new Metadata());
        stream.request(responsesToRead);
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder().setKey(key);
        for (int i = 0; i < WATCHERS; i++) {
            stream.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
        }
    }
}
