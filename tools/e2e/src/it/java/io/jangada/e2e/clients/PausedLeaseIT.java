package io.jangada.e2e.clients;

import io.jangada.e2e.failover.PausedLeaderScenario;
import io.jangada.e2e.support.EndToEndCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads at a paused leader with lease reads. The lease has expired when the leader resumes. */
@Tag("slow")
final class PausedLeaseIT extends PausedLeaderScenario {
    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.of("--linearizable-reads", "lease");

    PausedLeaseIT() {
        super(CLUSTER);
    }
}
