package io.jangada.e2e.failover;

import io.jangada.e2e.support.EndToEndCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads at a paused leader with ReadIndex, which confirms leadership with a quorum. */
@Tag("slow")
final class PausedLeaderIT extends PausedLeaderScenario {
    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of();

    PausedLeaderIT() {
        super(CLUSTER);
    }
}
