package io.jangada.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.load.OpenLoopLoad.RunCounts;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;

class OverloadRoundsTest {
    private final OverloadRounds rounds = new OverloadRounds(100, List.of(1.0, 10.0));

    @Test
    void loadRisesWithTheClosedLoop() {
        runRound(100, 100);
        runRound(140, 100);

        assertThat(offered()).containsExactly(1000.0, 1400.0);
        assertThat(result().levels().getFirst().total().offered())
                .as("the lighter load")
                .isEqualTo(100);
    }

    @Test
    void loadRisesWhenOverloadBeatsTheClosedLoop() {
        runRound(100, 130);
        runRound(100, 130);

        assertThat(offered()).containsExactly(1000.0, 1300.0);
    }

    @Test
    void collapseLowersNeitherTheLoadNorTheCapacity() {
        runRound(40, 30);
        runRound(40, 30);

        assertThat(offered()).containsExactly(1000.0, 1000.0);
        assertThat(result().worstToBestRatio()).isEqualTo(0.3);
    }

    private void runRound(long closedLoopGoodput, long overloadGoodput) {
        rounds.runRound(
                oneSecond(closedLoopGoodput, closedLoopGoodput),
                rate -> oneSecond((long) rate, Math.min((long) rate, overloadGoodput)));
    }

    private OverloadResult result() {
        return rounds.result("jangada", 0);
    }

    private List<Double> offered() {
        return result().levels().getLast().runs().stream().map(RunCounts::offered).toList();
    }

    private static RunCounts oneSecond(long sent, long done) {
        return new RunCounts(1, sent, 0, done, 0, new TreeMap<>(), Set.of(2L), 0, 0);
    }
}
