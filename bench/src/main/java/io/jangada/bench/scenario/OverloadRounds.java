package io.jangada.bench.scenario;

import io.jangada.bench.load.OpenLoopLoad.RunCounts;
import io.jangada.bench.scenario.OverloadResult.LoadLevel;

import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleFunction;

/**
 * Sets the loads of {@link OverloadBench}'s rounds and collects their measurements. A round's
 * capacity is the best goodput so far, so members that become faster stay overloaded, and members
 * that slow down get no relief.
 */
final class OverloadRounds {
    private final List<RunCounts> closedLoop = new ArrayList<>();
    private final List<LoadLevel> levels;
    private double bestGoodput;
    private double capacitySum;

    OverloadRounds(double initialCapacity, List<Double> multiples) {
        bestGoodput = initialCapacity;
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
        double capacity = bestGoodput;
        capacitySum += capacity;
        for (LoadLevel level : levels) {
            RunCounts counts = offer.apply(level.multiple() * capacity);
            level.runs().add(counts);
            bestGoodput = Math.max(bestGoodput, counts.goodput());
        }
    }

    OverloadResult result(String product, long residentBytes) {
        double meanCapacity = capacitySum / closedLoop.size();
        return new OverloadResult(product, meanCapacity, closedLoop, levels, residentBytes);
    }
}
