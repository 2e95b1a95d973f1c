package io.jangada.simtools.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.simtools.backup.BackupRun;
import io.jangada.simtools.storage.RowTally;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class StandbySimulationTest {
    @Test
    void seedsViolateNothing() {
        RowTally total = new RowTally();
        for (int seed = 1; seed <= Sampling.count(15, 50); seed++) {
            total.add(BackupRun.play(StandbySimulation::play, seed, BackupRun.NO_TRACE));
        }

        assertThat(total.violations()).isEmpty();
        assertThat(
                        List.of(
                                "second copy",
                                "staged revision",
                                "deletes dropped from a watch",
                                "read passed the barrier",
                                "planned promotion",
                                "forced promotion"))
                .allMatch(count -> total.of(count) > 0);
    }

    @Test
    void seedDeterminesTheRun() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        BackupRun.play(StandbySimulation::play, 4, first::add);
        BackupRun.play(StandbySimulation::play, 4, second::add);

        assertThat(first).isNotEmpty().isEqualTo(second);
    }
}
