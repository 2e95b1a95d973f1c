package io.jangada.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.load.OpenLoopLoad.RunCounts;
import io.jangada.bench.scenario.OverloadResult.LoadLevel;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

final class ControlledOverloadTest {
    @Test
    void goodputThatFallsWithTheControlIsTheMachinesDrift() {
        ControlledOverload run = run(250, 0.25);

        assertThat(run.measured().worstToBestRatio()).isEqualTo(0.25);
        assertThat(run.slowestToFastestRatio()).isEqualTo(0.25);
        assertThat(run.corrected().worstToBestRatio()).isEqualTo(1);
    }

    @Test
    void goodputThatFallsBesideASteadyControlIsACollapse() {
        assertThat(run(250, 1).corrected().worstToBestRatio()).isEqualTo(0.25);
    }

    @Test
    void fasterMachineDoesNotHideALoss() {
        OverloadResult corrected = run(1000, 2).corrected();

        assertThat(corrected.percentOfPeak(corrected.levels().getFirst().total())).isEqualTo(50);
    }

    @Test
    void controlIgnoresItsWaitsButNotStolenTime() {
        var start = new CpuControl.Reading(7, 7, 7, 7);

        assertThat(new CpuControl.Reading(17, 1007, 7, 9007).speedSince(start)).isEqualTo(1e7);
        assertThat(new CpuControl.Reading(17, 1007, 4507, 9007).speedSince(start)).isEqualTo(5e6);
    }

    /** The closed loop keeps the capacity of 1,000, at the control's first speed. */
    private static ControlledOverload run(long tenfoldGoodput, double tenfoldSpeed) {
        RunCounts closed = oneSecond(1000, 1000);
        RunCounts tenfold = oneSecond(10_000, tenfoldGoodput);
        var levels = List.of(new LoadLevel(10, List.of(tenfold)));
        return new ControlledOverload(
                new OverloadResult("jangada", 1000, List.of(closed), levels, 0),
                Map.of(closed, 1.0, tenfold, tenfoldSpeed));
    }

    private static RunCounts oneSecond(long sent, long done) {
        return new RunCounts(1, sent, 0, done, 0, new TreeMap<>(), Set.of(2L), 0, 0);
    }
}
