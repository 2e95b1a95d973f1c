package io.jangada.simtools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.simtools.Main;
import io.jangada.simtools.storage.RowTally;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class BackupSimulationTest {
    @Test
    void seedsViolateNothingAndReachEveryEvent() {
        RowTally total = new RowTally();
        for (int seed = 1; seed <= Sampling.count(8, 200); seed++) {
            total.add(BackupRun.play(BackupSimulation::play, seed, _ -> {}));
        }

        assertThat(total.violations()).isEmpty();
        assertThat(BackupOperator.Accident.values()).allMatch(each -> total.of(each.name()) > 0);
        assertThat(BackupOperator.Procedure.values()).allMatch(each -> total.of(each.name()) > 0);
        assertThat(List.of("files deleted", "hashes matched", "times restored", "times refused"))
                .allMatch(count -> total.of(count) > 0);
    }

    @Test
    void seedDeterminesTheRun() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        BackupRun.play(BackupSimulation::play, 1, first::add);
        BackupRun.play(BackupSimulation::play, 1, second::add);

        assertThat(first).isNotEmpty().isEqualTo(second);
    }

    @Test
    void commandRunsASeedAndRejectsTheOptionsOfOtherSimulations() {
        assertThat(Main.run("sim", "--backup", "--seed", "1")).isZero();
        assertThat(Main.run("sim", "--backup", "--family", "power")).isOne();
    }
}
