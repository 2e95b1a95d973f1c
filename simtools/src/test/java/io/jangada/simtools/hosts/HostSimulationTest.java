package io.jangada.simtools.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.simtools.backup.BackupRun;
import io.jangada.simtools.storage.RowTally;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;

final class HostSimulationTest {
    private static final Logger MEMBER_LOG = Logger.getLogger("io.jangada");

    @AfterAll
    static void resetLogging() {
        MEMBER_LOG.setLevel(null);
    }

    @Test
    void seedsViolateNothing() {
        RowTally total = new RowTally();
        for (int seed = 2; seed <= Sampling.count(7, 200); seed++) {
            total.add(BackupRun.play(HostSimulation::play, seed, _ -> {}));
        }

        assertThat(total.violations()).isEmpty();
        assertThat(
                        List.of(
                                "move",
                                "evacuation",
                                "return of a stale replica",
                                "crash within a step"))
                .allMatch(count -> total.of(count) > 0);
    }

    @Test
    void seedDeterminesTheRun() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        BackupRun.play(HostSimulation::play, 1, first::add);
        BackupRun.play(HostSimulation::play, 1, second::add);

        assertThat(first).isNotEmpty().isEqualTo(second);
    }
}
