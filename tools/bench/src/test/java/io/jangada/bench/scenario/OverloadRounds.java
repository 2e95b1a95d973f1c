package io.jangada.bench.scenario;

import io.jangada.bench.load.OpenLoopLoad.RunCounts;
import io.jangada.bench.scenario.OverloadResult.LoadLevel;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.DoubleFunction;

/**
 * Sets the loads of {@link OverloadBench}'s rounds and collects their measurements. The heaviest
 * load is a multiple of the best goodput so far, so members that become faster stay overloaded. The
 * lighter ones are fixed, because raising them could lower the peak that the heaviest is compared
 * with.
 */
final class OverloadRounds {
    private final List<RunCounts> closedLoop = new ArrayList<>();
    private final List<LoadLevel> levels;
    private final double capacity;
    private final double heaviest;
    private double bestGoodput;

    OverloadRounds(double capacity, List<Double> multiples) {
        this.capacity = capacity;
        heaviest = Collections.max(multiples);
        bestGoodput = capacity;
        levels = multiples.stream().map(each -> new LoadLevel(each, new ArrayList<>())).toList();
    }

    /**
     * Measures every load once.
     *
     * @param saturated this round's closed-loop measurement
     * @param offer measures a load, given in transactions per second
     */
    void runRound(RunCounts saturated, DoubleFunction<RunCounts> offer) {
        closedLoop.add(saturated);
        bestGoodput = Math.max(bestGoodput, saturated.goodput());
        for (LoadLevel level : levels) {
            double base = level.multiple() < heaviest ? capacity : bestGoodput;
            RunCounts counts = offer.apply(level.multiple() * base);
            level.runs().add(counts);
            bestGoodput = Math.max(bestGoodput, counts.goodput());
        }
    }

    OverloadResult result(String product, long residentBytes) {
        return new OverloadResult(product, capacity, closedLoop, levels, residentBytes);
    }
}
