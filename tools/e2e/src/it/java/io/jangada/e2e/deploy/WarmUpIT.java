package io.jangada.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;

/** The members of the other tests have no optimizing compiler, and so do not warm up. */
final class WarmUpIT {
    @Test
    void warmUpRunsToItsEndAndLeavesNoTraceInTheMember() throws IOException {
        EndToEndCluster cluster = EndToEndCluster.single("--log-level=debug");
        try {
            cluster.startAll(JangadaCommand.server(List.of("-XX:TieredStopAtLevel=4")));
            Await.until("the warm-up has ended", () -> cluster.member(0).log().contains("WarmUp:"));

            String log = cluster.member(0).log();
            // On a busy machine, an election in the private cluster can fail some of 1,200 calls.
            assertThat(log).containsPattern("warmed up with 1\\d{3} private requests");
            assertThat(log).containsOnlyOnce("became leader").doesNotContain("/proc/self");
            assertThat(MetricsScraper.read(cluster.endpoint(0), "etcd_mvcc_put_total")).isZero();
            assertThat(
                            MetricsScraper.read(
                                    cluster.endpoint(0), "etcd_debugging_mvcc_current_revision"))
                    .isOne();
        } finally {
            cluster.shutDown();
        }
    }
}
