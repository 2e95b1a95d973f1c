package io.jangada.server.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.client.CallException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients that request a lot and read nothing can occupy only a bounded part of a member's heap.
 */
@Tag("long")
final class SlowReadersIT {
    private static final int VALUE = 1 << 20;

    /** Three times the heap of a member, if it kept them all. */
    private static final int CALLS = 1500;

    private static final int READ_CALLS = 300;

    /** No more responses fit into a heap of 512 MiB, with their buffers. */
    private static final int HELD_MAX = 110;

    private static final ByteString KEY = ByteString.copyFromUtf8("large");

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of();

    private final AtomicInteger started = new AtomicInteger();
    private final AtomicInteger served = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicInteger reset = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();

    @Test
    void boundsMemoryOfUnreadResponses() {
        String[] address = CLUSTER.endpoints().getFirst().replace("http://", "").split(":", -1);
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(address[0], Integer.parseInt(address[1]))
                        .usePlaintext()
                        // A window that grew would take whole responses off the member's hands.
                        .flowControlWindow(1 << 16)
                        .build();
        try {
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
            ByteString value = ByteString.copyFrom(new byte[VALUE]);
            assertThat(kv.put(PutRequest.newBuilder().setKey(KEY).setValue(value).build()))
                    .isNotNull();
            List<ClientCall<RangeRequest, RangeResponse>> calls = new ArrayList<>();
            for (int i = 0; i < CALLS; i++) {
                calls.add(requestWithoutReading(channel));
            }
            Await.until("stalled calls make room for waiting ones", () -> started.get() > HELD_MAX);
            assertThat(failed).hasValue(0);

            // Other clients are still served, also by this member.
            Await.until("a write", () -> tryPut());
            assertThat(CLUSTER.client(0).get("small")).isPresent();

            // The others get their turn. Reading them all would only take longer.
            calls.subList(READ_CALLS, CALLS).forEach(call -> call.cancel("not needed", null));
            calls.subList(0, READ_CALLS).forEach(call -> call.request(1));
            Await.until(
                    "the rest is read",
                    () -> served.get() + refused.get() + reset.get() + failed.get() == CALLS);
            assertThat(reset).hasPositiveValue();
            HostileClientsIT.assertAliveWithoutOutOfMemory(CLUSTER);
            System.out.println(
                    CALLS + " calls for 1 MiB, " + refused + " refused, " + served + " served");
            served.set(0);
            requestWithoutReading(channel).request(1);
            Await.until("there is room again", () -> served.get() == 1);
        } finally {
            channel.shutdownNow();
        }
    }

    /**
     * May fail at first: the burst of calls makes the event loops lag, and the member then sheds
     * load.
     */
    private static boolean tryPut() {
        try {
            CLUSTER.client(0).put("small", "value");
            return true;
        } catch (CallException busy) {
            return false;
        }
    }

    private ClientCall<RangeRequest, RangeResponse> requestWithoutReading(ManagedChannel channel) {
        ClientCall<RangeRequest, RangeResponse> call =
                channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        started.incrementAndGet();
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        String message = String.valueOf(status.getDescription());
                        if (status.isOk()) {
                            served.incrementAndGet();
                        } else if (message.startsWith("etcdserver: too many requests")) {
                            refused.incrementAndGet();
                        } else if (status.getCode() == Status.Code.INTERNAL) {
                            reset.incrementAndGet();
                        } else {
                            failed.incrementAndGet();
                        }
                    }
                },
                new Metadata());
        call.sendMessage(RangeRequest.newBuilder().setKey(KEY).build());
        call.halfClose();
        return call;
    }
}
