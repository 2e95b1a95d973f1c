package io.jangada.e2e.failover;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.EngineActivity;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kills the leader under load, with the election timeouts of the Raft paper. */
@Tag("long")
@Tag("exclusive")
final class KillTheLeaderIT {
    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.withPaperTimeouts(EngineActivity.rareFlags());

    @Test
    void everyAcknowledgedWriteSurvivesItsLeader() {
        LeaderKillScenario.run(CLUSTER, Sampling.count(1, 2));
    }

    @Test
    @Tag("slow")
    void everyAcknowledgedWriteSurvivesTwentyLeaders() {
        LeaderKillScenario.run(CLUSTER, 20);
    }
}
