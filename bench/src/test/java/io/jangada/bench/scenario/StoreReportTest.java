package io.jangada.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.load.ClosedLoopLoad.OperationKind;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.Paired;
import io.jangada.bench.scenario.LargeStoreBench.StoreCost;

import org.junit.jupiter.api.Test;

import java.util.List;

final class StoreReportTest {

    private static final StoreCost FIRST =
            new StoreCost(400 << 20, 330 << 20, 300 << 20, 900 << 20, 2, 6, 5);
    private static final StoreCost SECOND =
            new StoreCost(200 << 20, 110 << 20, 50 << 20, 600 << 20, 4, 4, 10);

    private static List<String> rows(String table) {
        return table.lines().skip(1).map(line -> line.replaceAll(" {2,}", "|")).toList();
    }

    @Test
    void showsEachRatioToEtcdWithItsVerdict() {
        assertThat(rows(StoreReport.againstEtcd(5, FIRST, SECOND)))
                .containsExactly(
                        "resident memory, MiB|400|200|2.00|at most 2.00: met",
                        "after a restart, MiB|330|110|3.00|at most 2.00: MISSED",
                        "without mapped files, MiB|300|50.00|6.00",
                        "disk, MiB|900|600|1.50|at most 1.00: MISSED",
                        "restart of a member, s|2.00|4.00|0.50|at most 0.50: met",
                        "restart of all three, s|6.00|4.00|1.50|at most 0.50: MISSED",
                        "join, s|5.00|10.00|0.50|at most 1.00: met");
    }

    @Test
    void dividesLargeStoreBySmallOne() {
        assertThat(rows(StoreReport.growth(10, FIRST, SECOND)))
                .containsExactly(
                        "resident memory, MiB|400|200|2.00|at most 1.25: MISSED",
                        "restart of a member, s|2.00|4.00|0.50|at most 1.25: met",
                        "restart of all three, s|6.00|4.00|1.50|at most 1.25: MISSED");
    }

    @Test
    void missesRateBelowNineTenthsOfInMemoryStore() {
        var result =
                new ClusterBench.WorkloadResult(
                        new ClusterBench.BenchWorkload(OperationKind.PUT, 100, false),
                        new Paired<>(
                                List.of(new LoadMeasurement(890, 1, 0, 0, 0)),
                                List.of(new LoadMeasurement(1000, 1, 0, 0, 0))));

        assertThat(rows(StoreReport.againstMemory(List.of(result))))
                .containsExactly(
                        "put, 100 clients|890|1000|0.89|at least 0.90: MISSED (pairs: 0.89..0.89)");
    }
}
