package io.jangada.simtools.standby;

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
final class SwitchoverSimulationTest {
    @Test
    void seedsViolateNothing() {
        Coverage total = SubsystemRuns.pass(Subsystem.SWITCHOVER, 1, Sampling.count(12, 40));
        assertThat(
                        List.of(
                                "planned promotion",
                                "switchover",
                                "forced promotion",
                                "refused promotion",
                                "attempt given up",
                                "fence lifted",
                                "rejoin with a copy",
                                "rejoin without a copy",
                                "watch compacted across a promotion",
                                "watch resumed across a promotion"))
                .allMatch(count -> total.of(count) > 0);
    }

    @Test
    void seedDeterminesTheRun() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        Subsystem.SWITCHOVER.run(4, first::add);
        Subsystem.SWITCHOVER.run(4, second::add);

        assertThat(first).isNotEmpty().isEqualTo(second);
    }
}
