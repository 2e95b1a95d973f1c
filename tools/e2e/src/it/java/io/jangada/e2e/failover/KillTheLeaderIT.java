package io.jangada.e2e.failover;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.EngineActivity;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Kills the leader under load, with the election timeouts of the Raft paper. In CI,
 * ExactlyOnceCases audits the writes around a killed leader.
 */
@Tag("slow")
final class KillTheLeaderIT {
    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.withPaperTimeouts(EngineActivity.rareFlags());

    @Test
    void everyAcknowledgedWriteSurvivesTwentyLeaders() {
        LeaderKillScenario.run(CLUSTER, 20);
    }
}
