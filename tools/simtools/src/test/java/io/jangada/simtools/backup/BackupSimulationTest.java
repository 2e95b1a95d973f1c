package io.jangada.simtools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.world.Coverage;
import io.jangada.simtools.Main;
import io.jangada.simtools.subsystem.Subsystem;
import io.jangada.simtools.subsystem.SubsystemRuns;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class BackupSimulationTest {
    @Test
    void seedsViolateNothingAndReachEveryEvent() {
        Coverage total = SubsystemRuns.pass(Subsystem.BACKUP, 1, Sampling.count(8, 200));
        assertThat(BackupOperator.Accident.values()).allMatch(each -> total.of(each.name()) > 0);
        assertThat(BackupOperator.Procedure.values()).allMatch(each -> total.of(each.name()) > 0);
        assertThat(CloneExperiment.Event.values()).allMatch(each -> total.of(each.name()) > 0);
        assertThat(List.of("files deleted", "hashes matched", "times restored", "times refused"))
                .allMatch(count -> total.of(count) > 0);
    }

    @Test
    void seedDeterminesTheRun() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        Subsystem.BACKUP.run(1, first::add);
        Subsystem.BACKUP.run(1, second::add);

        assertThat(first).isNotEmpty().isEqualTo(second);
    }

    @Test
    void commandRunsASeedAndRejectsTheOptionsOfOtherSimulations() {
        assertThat(Main.run("sim", "--backup", "--seed", "1")).isZero();
        assertThat(Main.run("sim", "--backup", "--family", "power")).isOne();
    }
}
