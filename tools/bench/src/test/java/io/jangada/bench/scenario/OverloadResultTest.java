package io.jangada.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.load.OpenLoopLoad.RunCounts;
import io.jangada.bench.scenario.OverloadResult.LoadLevel;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

class OverloadResultTest {
    private static final double CAPACITY = 1000;

    @Test
    void peakIsTheMeanOfTheRoundsNotTheBestRound() {
        OverloadResult result = result(runs(700, 1100), new LoadLevel(10, runs(800, 820)));

        assertThat(result.peak()).isEqualTo(900);
        assertThat(result.percentOfPeak(result.levels().getFirst().total())).isEqualTo(90);
    }

    @Test
    void overloadThatBeatsTheClosedLoopSetsThePeak() {
        OverloadResult result =
                result(runs(500), new LoadLevel(4, runs(1000)), new LoadLevel(10, runs(600)));

        assertThat(result.percentOfPeak(result.levels().getFirst().total())).isEqualTo(100);
        assertThat(result.percentOfPeak(result.levels().getLast().total())).isEqualTo(60);
    }

    @Test
    void percentageIsRoundedDown() {
        OverloadResult result = result(runs(1000), new LoadLevel(10, runs(799)));

        assertThat(result.percentOfPeak(result.levels().getFirst().total())).isEqualTo(79);
        assertThat(result.table()).contains(" 79 %");
    }

    @Test
    void collapseInOneRoundShowsInTheWorstToBestRatio() {
        OverloadResult result = result(runs(1000, 1000), new LoadLevel(10, runs(2000, 100)));

        assertThat(result.worstToBestRatio()).isEqualTo(0.05);
    }

    @Test
    void lastingLossShowsAgainstTheCapacity() {
        OverloadResult result = result(runs(400, 300), new LoadLevel(10, runs(400, 400)));

        assertThat(result.worstToBestRatio()).isEqualTo(0.3);
        assertThat(result.total().done()).isEqualTo(1500);
    }

    @Test
    void tableMarksALoadThatTheSenderDidNotReach() {
        OverloadResult result =
                result(runs(1000), new LoadLevel(4, runs(900)), new LoadLevel(10, runs(900)));

        assertThat(result.table()).contains(" 4 ", " 10* ").doesNotContain("4*");
    }

    @Test
    void totalKeepsTheFailuresTermsAndWorstLatencyOfEveryRound() {
        RunCounts first =
                new RunCounts(1, 10, 1, 5, 2, new TreeMap<>(Map.of("late", 3L)), Set.of(2L), 7, 90);
        RunCounts second =
                new RunCounts(
                        2,
                        20,
                        0,
                        9,
                        6,
                        new TreeMap<>(Map.of("late", 4L, "lost", 1L)),
                        Set.of(3L),
                        8,
                        80);

        assertThat(new LoadLevel(10, List.of(first, second)).total())
                .isEqualTo(
                        new RunCounts(
                                3,
                                30,
                                1,
                                14,
                                8,
                                new TreeMap<>(Map.of("late", 7L, "lost", 1L)),
                                Set.of(2L, 3L),
                                8,
                                90));
    }

    private static OverloadResult result(List<RunCounts> closedLoop, LoadLevel... levels) {
        return new OverloadResult("jangada", CAPACITY, closedLoop, List.of(levels), 0);
    }

    /** Returns one run of a second for each goodput, with 4,000 requests sent in it. */
    private static List<RunCounts> runs(long... goodputs) {
        return LongStream.of(goodputs)
                .mapToObj(done ->
                        new RunCounts(1, 4000, 0, done, 0, new TreeMap<>(), Set.of(2L), 0, 0))
                .toList();
    }
}
