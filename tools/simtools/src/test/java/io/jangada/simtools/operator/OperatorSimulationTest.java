package io.jangada.simtools.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.world.Coverage;
import io.jangada.simtools.subsystem.Subsystem;
import io.jangada.simtools.subsystem.SubsystemRuns;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

@Tag("long")
final class OperatorSimulationTest {
    @Test
    void seedsViolateNothing() {
        Coverage total = SubsystemRuns.pass(Subsystem.OPERATOR, 1, Sampling.count(12, 50));
        assertThat(
                        List.of(
                                "backup of a fork",
                                "restore of the same backup again",
                                "force of a lagging survivor",
                                "force after a cut",
                                "force after a rebuild",
                                "two clusters under one name",
                                "lost entries kept",
                                "compare succeeded",
                                "request with a lost revision",
                                "watch compacted across a fork",
                                "watch resumed across a fork"))
                .allMatch(count -> total.of(count) > 0);
    }

    @Test
    void seedDeterminesTheRun() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        Subsystem.OPERATOR.run(4, first::add);
        Subsystem.OPERATOR.run(4, second::add);

        assertThat(first).isNotEmpty().isEqualTo(second);
    }
}
