package io.jangada.e2e.limits;

import static io.jangada.e2e.limits.SmallHeapIT.next;
import static io.jangada.e2e.limits.SmallHeapIT.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One revision whose events are larger than the heap reaches its watchers. */
@Tag("long")
final class LargeRevisionIT {
    private static final int KEYS = 160;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[512 << 10]);

    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.single().withHeap("64m");

    private static ManagedChannel connect() {
        return NettyChannelBuilder.forTarget(CLUSTER.endpoint(0))
                .usePlaintext()
                .flowControlWindow(1 << 20)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    private static long countIntact(WatchResponse response) {
        return response.getEventsList().stream()
                .filter(event -> event.getPrevKv().getValue().equals(VALUE))
                .count();
    }

    @Test
    void arrivesWholeOrInFragmentsWhileAnotherClientStalls() throws Exception {
        Await.sparingly(
                "the store is on disk",
                () -> MetricsScraper.read(CLUSTER.endpoint(0), "jangada_store_on_disk") == 1);
        for (int i = 0; i < KEYS; i++) {
            CLUSTER.patientClient(0).put(ByteString.copyFromUtf8("large/" + i), VALUE);
        }
        ManagedChannel first = connect();
        ManagedChannel second = connect();
        try {
            var _ = watch(first, false);
            var whole = watch(first, false);
            var fragmented = watch(second, true);
            Operation delete = Operation.Delete.of(Range.prefix("large/"));
            assertThat(CLUSTER.patientClient(0).txn(Operation.Txn.when().then(delete)).succeeded())
                    .isTrue();

            long events = 0;
            WatchResponse fragment;
            do {
                fragment = next(fragmented);
                events += countIntact(fragment);
            } while (fragment.getFragment());
            assertThat(events).isEqualTo(KEYS);
            assertThat(countIntact(next(whole))).isEqualTo(KEYS);
        } finally {
            first.shutdownNow();
            second.shutdownNow();
        }
        HostileClientsIT.assertAliveWithoutOutOfMemory(CLUSTER);
    }
}
