package io.jangada.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.TreeMap;

/**
 * Runs thousands of random schedules with every modelled fault. After the faults stop, the cluster
 * must recover.
 */
final class RandomScheduleTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void losesNothingCommittedAndRecovers(int servers) {
        for (int seed = 0; seed < 100; seed++) {
            RandomSimulation world = new RandomSimulation(1000L * servers + seed, servers);
            world.runWithFaults(600);
            world.healAndVerify();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void losesNothingCommittedAndRecoversDuringMembershipChanges(int servers) {
        for (int seed = 0; seed < 100; seed++) {
            RandomSimulation world =
                    new RandomSimulation(7000L * servers + seed, servers, 5 - servers);
            world.runWithFaults(800);
            world.healAndVerify();
        }
    }

    @Test
    void schedulesCoverRarePaths() {
        TreeMap<String, Integer> hits = new TreeMap<>();
        for (int seed = 0; seed < 800; seed++) {
            RandomSimulation world = new RandomSimulation(seed, 3);
            world.runWithFaults(600);
            world.healAndVerify();
            world.hits.forEach((name, count) -> hits.merge(name, count, Integer::sum));
        }
        assertThat(hits)
                .containsKeys(
                        "commit",
                        "crash",
                        "crash-suspect",
                        "read-ready",
                        "stale-append-rejection",
                        "transfer-done",
                        "transfer-aborted",
                        "truncation",
                        "repair",
                        "vote-refused-leader-alive",
                        "vote-refused-suspect-log",
                        "leader-steps-down-without-quorum",
                        "forward-dropped",
                        "snapshot-taken",
                        "fetch",
                        "restore",
                        "start-with-a-snapshot-beyond-the-log",
                        "snapshot-too-late",
                        "snapshot-matches-log",
                        "snapshot-offer-not-needed",
                        "snapshot-replaces-log");
    }

    @Test
    void schedulesCoverRareMembershipPaths() {
        TreeMap<String, Integer> hits = new TreeMap<>();
        for (int seed = 0; seed < 200; seed++) {
            RandomSimulation world = new RandomSimulation(seed, 3, 2);
            world.runWithFaults(1000);
            world.healAndVerify();
            world.hits.forEach((name, count) -> hits.merge(name, count, Integer::sum));
        }
        assertThat(hits)
                .containsKeys(
                        "change",
                        "change-done",
                        "change-given-up",
                        "joint",
                        "joint-left",
                        "learner-promoted",
                        "non-voting-leader-steps-down",
                        "elected-without-a-vote",
                        "election-timeout-while-ineligible",
                        "refused-CHANGE_UNDER_WAY",
                        "refused-CONFIGURATION_CHANGED",
                        "refused-NOT_CAUGHT_UP",
                        "refused-NOT_LEADER",
                        "refused-TRANSFERRING",
                        "restore",
                        "truncation");
    }
}
