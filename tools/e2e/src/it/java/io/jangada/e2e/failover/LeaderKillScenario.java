package io.jangada.e2e.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.EngineActivity;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

/**
 * Repeatedly kills and restarts the leader under load, then checks that no acknowledged write is
 * lost.
 */
final class LeaderKillScenario {
    private static final int WRITERS = 4;
    private static final int WRITES_MIN = 200;

    private LeaderKillScenario() {}

    @SuppressWarnings("SystemOut")
    static void run(EndToEndCluster cluster, int rounds) {
        try (WriteLoad load = WriteLoad.start(cluster, WRITERS)) {
            for (int round = 0; round < rounds; round++) {
                load.awaitMore(WRITES_MIN);
                EngineActivity.await(cluster, 0, 1, 2);
                killTheLeader(cluster, load);
            }
            load.awaitMore(WRITES_MIN);
            load.stop();
            assertThat(load.acknowledged()).hasSizeGreaterThan(rounds * WRITES_MIN);
            WriteAudit.check(cluster, load, 0, 1, 2);
            System.out.printf(
                    "%d kills, %d writes acknowledged, %d unknown, %d refused%n",
                    rounds,
                    load.acknowledged().size(),
                    load.unknown().size(),
                    load.refused().size());
        }
    }

    private static void killTheLeader(EndToEndCluster cluster, WriteLoad load) {
        int leader = cluster.awaitLeader();
        assertThat(cluster.member(leader).isAlive()).isTrue();
        Await.until("a write is in flight", load::isInFlight);
        cluster.kill(leader);
        int next = cluster.awaitLeader(EndToEndCluster.others(leader));
        assertThat(next).isNotEqualTo(leader);
        load.awaitMore(WRITES_MIN);
        cluster.start(leader);
        cluster.awaitServing(leader);
    }
}
