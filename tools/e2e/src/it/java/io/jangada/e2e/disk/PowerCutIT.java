package io.jangada.e2e.disk;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.EngineActivity;
import io.jangada.e2e.support.LoopDisks;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;

/** Two power cuts of ext4 and xfs. */
@Tag("long")
final class PowerCutIT {
    /** One cut of all members, and one of some. {@link ManyPowerCutsIT} makes more. */
    private static final int CUTS = 2;

    private static final long SEED = 27;

    private static final LoopDisks DISKS = new LoopDisks(0);

    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.in(DISKS, EngineActivity.flags());

    @Test
    void acknowledgedWritesSurvivePowerCuts() {
        new PowerCutScenario(CLUSTER, DISKS, SEED).run(CUTS, CUTS, Duration.ZERO);
    }
}
