package io.jangada.e2e.failover;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.EngineActivity;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Like {@link KillTheLeaderIT}, with the default timeouts. */
@Tag("slow")
final class KillTheDefaultLeaderIT {
    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.of(EngineActivity.rareFlags());

    @Test
    void everyAcknowledgedWriteSurvivesTwentyLeaders() {
        LeaderKillScenario.run(CLUSTER, 20);
    }
}
