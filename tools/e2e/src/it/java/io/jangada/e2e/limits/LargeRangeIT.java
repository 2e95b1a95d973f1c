package io.jangada.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeStreamResponse;
import io.jangada.client.Operation;
import io.jangada.e2e.support.EndToEndCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Forty slow clients stream 100 MiB in 100,000 keys at the same time. That is 4 GiB from a member
 * with a heap of 512 MiB.
 */
@Tag("slow")
final class LargeRangeIT {
    private static final int KEYS = 100_000;
    private static final int PUTS_PER_TXN = 100;
    private static final int CLIENTS = 40;

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of();

    @Test
    void rangeStreamDoesNotBufferWholeResult() {
        ByteString value = ByteString.copyFrom(new byte[1 << 10]);
        for (int first = 0; first < KEYS; first += PUTS_PER_TXN) {
            Operation[] puts =
                    IntStream.range(first, first + PUTS_PER_TXN)
                            .mapToObj(i -> ByteString.copyFromUtf8("large/" + i))
                            .map(key -> Operation.Put.of(key, value))
                            .toArray(Operation[]::new);
            assertThat(CLUSTER.client().txn(Operation.Txn.when().then(puts)).succeeded()).isTrue();
        }
        RangeRequest all =
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("large/"))
                        .setRangeEnd(ByteString.copyFromUtf8("large0"))
                        .build();
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(CLUSTER.endpoint(0)).usePlaintext().build();
        try {
            List<Iterator<RangeStreamResponse>> readers = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                readers.add(KVGrpc.newBlockingStub(channel).rangeStream(all));
            }
            // Every reader gets its first chunk before any gets its second.
            long keys = 0;
            while (readers.stream().anyMatch(Iterator::hasNext)) {
                for (Iterator<RangeStreamResponse> reader : readers) {
                    keys += reader.hasNext() ? reader.next().getRangeResponse().getKvsCount() : 0;
                }
            }
            assertThat(keys).isEqualTo((long) KEYS * CLIENTS);
        } finally {
            channel.shutdownNow();
        }
        HostileClientsIT.assertAliveWithoutOutOfMemory(CLUSTER);
    }
}
