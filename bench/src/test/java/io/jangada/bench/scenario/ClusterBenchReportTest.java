package io.jangada.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.load.ClosedLoopLoad.OperationKind;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.Paired;

import org.junit.jupiter.api.Test;

import java.util.List;

final class ClusterBenchReportTest {
    @Test
    void tableComputesRatiosWithinPairs() {
        ClusterBench.WorkloadResult result =
                new ClusterBench.WorkloadResult(
                        new ClusterBench.BenchWorkload(OperationKind.PUT, 100, true),
                        new Paired<>(
                                List.of(
                                        new LoadMeasurement(4000, 2, 40_000, 50, 500),
                                        new LoadMeasurement(6000, 2, 48_000, 70, 900)),
                                List.of(
                                        new LoadMeasurement(2000, 2, 40_000, 100, 1000),
                                        new LoadMeasurement(2000, 2, 40_000, 100, 1000))));

        assertThat(
                        ClusterBenchReport.table(List.of(result))
                                .lines()
                                .map(line -> line.split("\\s{2,}", -1)))
                .contains(
                        new String[] {"", "ratio", "2.50", "0.60", "0.70", "0.45"},
                        new String[] {"", "range", "rate 2.00..3.00, CPU 0.40..0.50"});
    }
}
