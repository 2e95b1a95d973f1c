package io.jangada.node.internal.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Stats;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.junit.jupiter.api.Test;

class ReadinessRulesTest {
    private static String describe(long applied, long received, long expected) {
        return ReadinessRules.describeProgress(
                new Status(
                        new ServerId(1),
                        Standing.FOLLOWER,
                        1,
                        new ServerId(2),
                        1,
                        0,
                        5000,
                        5000,
                        5000,
                        applied),
                new Stats(0, 0, 0, 0, 0, 0, received, expected, 0, 0));
    }

    @Test
    void describesWhatTheMemberWaitsFor() {
        assertThat(describe(0, 300L << 20, 2000L << 20))
                .isEqualTo("received 300 of 2000 MiB of a snapshot");
        assertThat(describe(1200, 0, 0)).isEqualTo("applied 1200 of 5000 committed entries");
        assertThat(describe(5000, 0, 0)).isEqualTo("waiting for a response from the leader");
    }
}
