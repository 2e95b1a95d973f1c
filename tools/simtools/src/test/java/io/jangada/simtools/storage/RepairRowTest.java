package io.jangada.simtools.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RepairRowTest {
    @ParameterizedTest(name = "row {0}")
    @CsvSource({"3, 5", "4, 25", "5, 5", "6, 1", "7, 5", "8, 25"})
    void firstCasesOfEachScenarioPass(int number, int cases) {
        RepairRow row = RepairRow.of(number).sample(cases);
        RowTally tally = row.run();
        assertThat(tally.violations()).isEmpty();
        assertThat(row.passed(tally)).as(row.summary(tally.counts())).isTrue();
    }
}
