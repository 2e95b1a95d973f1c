package io.jangada.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.LatencyProbeClients;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Members with few file descriptors and little memory reject the connections and writes that do not
 * fit, and keep enough descriptors for the write-ahead log.
 */
@Tag("slow")
final class FewFilesIT {
    private static final int FILES = 256;

    /** More than one segment of the write-ahead log. */
    private static final int MEBIBYTES = 100;

    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.of("--snapshot-bytes=50000000", "--quota-backend-bytes=50000000");

    private static void restartWithLowLimits(int member) {
        CLUSTER.kill(member);
        List<String> command = new ArrayList<>(List.of("prlimit", "--nofile=" + FILES));
        CLUSTER.command(member, CLUSTER.data(member)).stream()
                .map(word -> word.equals("-Xmx512m") ? "-Xmx128m" : word)
                .forEach(command::add);
        CLUSTER.start(member, command);
        CLUSTER.awaitServing(member);
    }

    @Test
    void membersKeepWritingWhileIdleConnectionsFillLimit() throws Exception {
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            restartWithLowLimits(i);
        }
        try (LatencyProbeClients _ = new LatencyProbeClients(CLUSTER, "served")) {
            for (String port :
                    List.of(CLUSTER.endpoint(0), "127.0.0.1:" + CLUSTER.peerPorts().get(1))) {
                try (HostileTraffic.RunningTraffic _ = HostileTraffic.IDLE.start(port)) {
                    write();
                }
            }
        }
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            CLUSTER.awaitServing(i);
        }
        HostileClientsIT.assertAliveWithoutOutOfMemory(CLUSTER);
    }

    @Test
    void rejectsWritesBeyondQuotaAndLosesNothing() {
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            restartWithLowLimits(i);
        }
        Client client = CLUSTER.client();
        ByteString value = ByteString.copyFrom(new byte[1 << 18]);
        AtomicInteger acknowledged = new AtomicInteger();
        assertThatThrownBy(
                        () -> {
                            for (int i = 0; i < 1000; i++) { // five times the quota
                                client.put(ByteString.copyFromUtf8("more/" + i), value);
                                acknowledged.incrementAndGet();
                            }
                        })
                .hasMessageContaining("database space exceeded");
        Range all = Range.prefix("more/");
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            assertThat(CLUSTER.client(i).get(Operation.Get.of(all).countingOnly()).count())
                    .isEqualTo(acknowledged.get())
                    .isGreaterThan(50);
        }
        HostileClientsIT.assertAliveWithoutOutOfMemory(CLUSTER);
        long deleted = client.delete(Operation.Delete.of(all)).header().revision();
        Result.Compact _ = client.compact(deleted, true);
    }

    private static void write() {
        Client client = CLUSTER.client();
        ByteString value = ByteString.copyFrom(new byte[1 << 20]);
        for (int i = 0; i < MEBIBYTES; i++) {
            Result.Put put = client.put(ByteString.copyFromUtf8("large/" + i % 10), value);
            if (i % 10 == 9) {
                // Memory is as scarce as file descriptors.
                Result.Compact _ = client.compact(put.header().revision(), false);
            }
        }
        assertThat(client.get(Operation.Get.of(Range.prefix("large/")).countingOnly()).count())
                .isEqualTo(10);
    }
}
