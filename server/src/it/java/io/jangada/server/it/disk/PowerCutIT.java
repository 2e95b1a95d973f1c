package io.jangada.server.it.disk;

import io.jangada.server.it.support.EndToEndCluster;
import io.jangada.server.it.support.EngineActivity;
import io.jangada.server.it.support.LoopDisks;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;

/** A few power cuts of ext4 and xfs. */
@Tag("slow")
final class PowerCutIT {
    private static final int CUTS = 5;
    private static final long SEED = 27;

    private static final LoopDisks DISKS = new LoopDisks(0);

    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.in(DISKS, EngineActivity.FLAGS);

    @Test
    void acknowledgedWritesSurvivePowerCuts() {
        new PowerCutScenario(CLUSTER, DISKS, SEED).run(CUTS, CUTS, Duration.ZERO);
    }
}
