package io.jangada.simtools.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.world.DurableCase;
import io.jangada.simtools.storage.RowTally;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In CI, DurableWorkloadsTest runs the workloads of this row. */
@Tag("slow")
final class DurableMachineRowTest {
    @Test
    void rowPassesOnlyIfItReachesEveryCase() {
        DurableMachineRow row = new DurableMachineRow(1);
        RowTally tally = row.run();
        assertThat(tally.violations()).isEmpty();
        tally.count("runs", DurableMachineRow.RUNS_REQUIRED);
        assertThat(row.passed(tally)).isFalse();

        for (DurableCase each : DurableCase.values()) {
            tally.count(each.label());
        }
        assertThat(row.passed(tally)).isTrue();
    }
}
