package io.jangada.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Valid requests whose results are larger than the heap stop no member. */
@Tag("long")
final class SmallHeapIT {
    /** Read 127 times, these keys and values exceed the 2 GiB of a response. */
    private static final int KEYS = 2_000;

    private static final String VALUE = "v".repeat(9_000);

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of().withHeap("128m");

    private static void restartAll() {
        CLUSTER.kill(0, 1, 2);
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            CLUSTER.start(i);
        }
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            CLUSTER.awaitServing(i);
        }
    }

    @AfterEach
    void everyMemberIsAlive() {
        HostileClientsIT.assertAliveWithoutOutOfMemory(CLUSTER);
    }

    @Test
    void putWith127RangesIsAppliedOnEveryMemberAndReplayed() {
        for (int first = 0; first < KEYS; first += 125) {
            Operation[] puts = new Operation[125];
            int offset = first;
            Arrays.setAll(puts, i -> Operation.Put.of("small/" + (offset + i), VALUE));
            assertThat(CLUSTER.patientClient(0).txn(Operation.Txn.when().then(puts)).succeeded())
                    .isTrue();
        }
        Operation[] operations = new Operation[128];
        Arrays.fill(operations, Operation.Get.of(Range.prefix("small/")));
        operations[0] = Operation.Put.of("written", "once");

        // Each member reads about 240,000 keys from its engine before the result is too large.
        Client patient = CLUSTER.patientClient(0);
        assertThatThrownBy(() -> patient.txn(Operation.Txn.when().then(operations)))
                .hasMessageContaining("the write was applied");

        everyMemberIsAlive();
        restartAll();
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            assertThat(CLUSTER.patientClient(i).get("written")).isPresent();
        }
    }

    /** A copy of the event for each stream would be 280 MiB. */
    @Test
    void manyStreamsReceiveOneLargeValue() throws Exception {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(CLUSTER.endpoint(2))
                        .usePlaintext()
                        .flowControlWindow(1 << 16)
                        .build();
        try {
            List<BlockingClientCall<WatchRequest, WatchResponse>> watchers = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                watchers.add(watch(channel, false));
            }
            CLUSTER.patientClient(2).put("large/one", "x".repeat(1_400_000));

            for (BlockingClientCall<WatchRequest, WatchResponse> watcher : watchers) {
                assertThat(next(watcher).getEventsCount()).isOne();
            }
            assertThat(CLUSTER.member(2).isAlive()).isTrue();
        } finally {
            channel.shutdownNow();
        }
        CLUSTER.patientClient(2).delete("large/one");
    }

    static BlockingClientCall<WatchRequest, WatchResponse> watch(
            ManagedChannel channel, boolean fragment) throws Exception {
        BlockingClientCall<WatchRequest, WatchResponse> call =
                WatchGrpc.newBlockingV2Stub(channel).watch();
        WatchCreateRequest.Builder create =
                WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("large/"))
                        .setRangeEnd(ByteString.copyFromUtf8("large0"))
                        .setPrevKv(true)
                        .setFragment(fragment);
        assertThat(call.write(WatchRequest.newBuilder().setCreateRequest(create).build())).isTrue();
        assertThat(next(call).getCreated()).isTrue();
        return call;
    }

    static WatchResponse next(BlockingClientCall<WatchRequest, WatchResponse> call)
            throws Exception {
        return call.read(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
