package io.jangada.server.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.it.support.EndToEndCluster;
import io.jangada.server.it.support.WriteAudit;
import io.jangada.server.it.support.WriteLoad;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Failover with {@code --heartbeat-interval 30 --election-timeout 150}, the Raft paper's timeouts
 * of 150 to 300 ms.
 */
@Tag("long")
final class PaperTimeoutsIT {

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.withShortTimeouts();

    @Test
    void newLeaderAcknowledgesWritesAfterLeaderKill() {
        int leader = CLUSTER.awaitLeader();
        try (WriteLoad load = WriteLoad.start(CLUSTER, 4)) {
            load.awaitMore(100);
            CLUSTER.kill(leader);
            load.awaitMore(100);
            assertThat(CLUSTER.awaitLeader(EndToEndCluster.others(leader))).isNotEqualTo(leader);
            load.stop();
            WriteAudit.check(CLUSTER, load, EndToEndCluster.others(leader));
        }
    }
}
