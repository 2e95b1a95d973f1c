package io.jangada.e2e.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A leader that gets SIGTERM under load transfers leadership before it exits. */
@Tag("long")
@Tag("exclusive")
final class GracefulStopIT {

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of();

    @Test
    void losesNoWriteAndLeavesNoneInDoubt() {
        int leader = CLUSTER.awaitLeader();
        try (WriteLoad load = WriteLoad.start(CLUSTER, 4)) {
            load.awaitMore(200);
            CLUSTER.member(leader).signal("TERM");
            assertThat(CLUSTER.member(leader).awaitExit()).isZero();
            load.awaitMore(200);
            assertThat(CLUSTER.member(leader).log())
                    .contains("transferred leadership before stopping");
            load.stop();
            assertThat(load.unknown()).as("writes with an unknown outcome").isEmpty();
            assertThat(CLUSTER.awaitLeader(EndToEndCluster.others(leader))).isNotEqualTo(leader);
            CLUSTER.start(leader);
            CLUSTER.awaitServing(leader);
            WriteAudit.check(CLUSTER, load, 0, 1, 2);
        }
    }
}
