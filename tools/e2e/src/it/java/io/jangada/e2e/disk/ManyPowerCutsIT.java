package io.jangada.e2e.disk;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.EngineActivity;
import io.jangada.e2e.support.LoopDisks;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;
import java.util.Map;

/**
 * Up to 500 power cuts of ext4 and xfs under load, within a time limit. The system property {@code
 * it.cuts} sets the minimum number.
 */
@Tag("slow")
final class ManyPowerCutsIT {
    private static final int CUTS_MAX = 500;
    private static final int CUTS_MIN = 20;
    private static final Duration LIMIT = Duration.ofMinutes(4);

    private static final LoopDisks DISKS = new LoopDisks(1);

    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.in(DISKS, EngineActivity.flags());

    @Test
    void acknowledgedWritesSurvivePowerCuts() {
        long seed = Long.getLong("it.seed", System.nanoTime());
        int least = Integer.getInteger("it.cuts", CUTS_MIN);
        Map<String, Long> counts =
                new PowerCutScenario(CLUSTER, DISKS, seed)
                        .run(least, Math.max(least, CUTS_MAX), LIMIT);
        System.out.println(counts);
    }
}
