package io.jangada.bench.scenario;

import io.jangada.bench.load.OpenLoopLoad.RunCounts;
import io.jangada.bench.scenario.OverloadResult.LoadLevel;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * An overload run beside its {@link CpuControl}.
 *
 * @param speeds the control's speed during each measurement of the rounds, as a multiple of its
 *     speed when the capacity was measured
 */
public record ControlledOverload(OverloadResult measured, Map<RunCounts, Double> speeds) {
    /** Returns the result on a machine that keeps the speed at which the capacity was measured. */
    public OverloadResult corrected() {
        return new OverloadResult(
                measured.product(),
                measured.capacity(),
                correct(measured.closedLoop()),
                measured.levels().stream()
                        .map(level -> new LoadLevel(level.multiple(), correct(level.runs())))
                        .toList(),
                measured.residentBytes());
    }

    private List<RunCounts> correct(List<RunCounts> runs) {
        return runs.stream()
                .map(run -> run.stretch(Objects.requireNonNull(speeds.get(run))))
                .toList();
    }

    /** Divides the control's lowest speed by its highest, which gives the machine's drift. */
    public double slowestToFastestRatio() {
        return Math.min(1, Collections.min(speeds.values()))
                / Math.max(1, Collections.max(speeds.values()));
    }
}
