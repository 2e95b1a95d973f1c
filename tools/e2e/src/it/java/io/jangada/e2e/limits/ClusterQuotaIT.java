package io.jangada.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.List;

/**
 * Members with different heaps and flags have the same quota, and none dies of another's. In CI,
 * ClusterQuotaTest covers the lowest quota, and LargeResponseIT a store beyond the heap.
 */
@Tag("slow")
final class ClusterQuotaIT {
    private static final int MIB = 1 << 20;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[MIB / 4]);

    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.of("--quota-backend-bytes=-1");

    @Test
    void lowestQuotaAppliesToAllAndMayExceedTheSmallestHeap() {
        awaitQuota(Long.MAX_VALUE, 0, 1, 2);
        restart(1, "-Xmx64m", 100 * MIB);
        restart(2, "-Xmx64m", 90 * MIB);
        awaitQuota(90 * MIB, 0, 1, 2);
        CLUSTER.member(0).awaitLine("quotas differ, so the lowest applies, " + 90 * MIB + " bytes");

        assertThatThrownBy(
                        () -> {
                            for (int i = 0; i < 400; i++) {
                                CLUSTER.client(0).put(ByteString.copyFromUtf8("k" + i), VALUE);
                            }
                        })
                .hasMessageContaining("database space exceeded");
        assertThat(CLUSTER.awaitStatus(0).dbSize()).isBetween(89L * MIB, 90L * MIB);
        assertThat(CLUSTER.client(1).get("k350")).isPresent();
        assertThat(CLUSTER.client(2).get("k350")).isPresent();
        HostileClientsIT.assertAliveWithoutOutOfMemory(CLUSTER);

        restart(2, "-Xmx64m", 200 * MIB);
        awaitQuota(100 * MIB, 0, 1, 2);

        long limiting = CLUSTER.awaitStatus(1).header().memberId();
        CLUSTER.kill(1);
        CLUSTER.awaitLeader(0, 2);
        awaitQuota(100 * MIB, 0, 2);
        CLUSTER.removeMember(limiting);
        awaitQuota(200 * MIB, 0, 2);
        CLUSTER.client(0).put("accepted", "again");
    }

    private static void restart(int member, String heap, long quotaBytes) {
        CLUSTER.kill(member);
        List<String> command = new ArrayList<>(CLUSTER.command(member, CLUSTER.data(member)));
        command.replaceAll(word -> word.equals("-Xmx512m") ? heap : word);
        command.add("--quota-backend-bytes=" + quotaBytes);
        CLUSTER.start(member, command);
        CLUSTER.awaitServing(member);
    }

    private static void awaitQuota(long bytes, int... members) {
        for (int i : members) {
            Await.until(
                    "m" + i + " reports a quota of " + bytes,
                    () ->
                            CLUSTER.status(i)
                                    .filter(each -> each.dbSizeQuota() == bytes)
                                    .isPresent());
            assertThat(MetricsScraper.read(CLUSTER.endpoint(i), "etcd_server_quota_backend_bytes"))
                    .isEqualTo(bytes);
        }
    }
}
