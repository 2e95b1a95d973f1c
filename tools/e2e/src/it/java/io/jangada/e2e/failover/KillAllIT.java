package io.jangada.e2e.failover;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.EngineActivity;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Kills all members at once. Any two of them then have every acknowledged write (X1). In CI,
 * PowerCutIT stops all members at once.
 */
@Tag("slow")
final class KillAllIT {
    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.withShortTimeouts(EngineActivity.rareFlags());

    @Test
    void firstPairRecoversEveryAcknowledgedWrite() {
        killAllAndRestart(0, 1, 2);
    }

    @ParameterizedTest
    @CsvSource({"0, 2, 1", "1, 2, 0"})
    void otherPairsRecoverEveryAcknowledgedWrite(int first, int second, int third) {
        killAllAndRestart(first, second, third);
    }

    private static void killAllAndRestart(int first, int second, int third) {
        CLUSTER.awaitLeader();
        try (WriteLoad load = WriteLoad.start(CLUSTER, 8)) {
            load.awaitMore(300);
            EngineActivity.await(CLUSTER, 0, 1, 2);
            Await.until("a write is in flight", load::isInFlight);
            CLUSTER.kill(0, 1, 2);
            load.stop();
            CLUSTER.start(first);
            CLUSTER.start(second);
            CLUSTER.awaitServing(first);
            CLUSTER.awaitServing(second);
            WriteAudit.check(CLUSTER, load, first, second);
            CLUSTER.start(third);
            CLUSTER.awaitServing(third);
            WriteAudit.check(CLUSTER, load, 0, 1, 2);
        }
    }
}
