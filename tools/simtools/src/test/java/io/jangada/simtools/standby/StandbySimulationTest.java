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
final class StandbySimulationTest {
    @Test
    void seedsViolateNothing() {
        Coverage total = SubsystemRuns.pass(Subsystem.STANDBY, 1, Sampling.count(15, 50));
        assertThat(
                        List.of(
                                "second copy",
                                "staged revision",
                                "spooled events",
                                "watch continued a compacted copy",
                                "watch given up for a copy",
                                "deletes dropped from a watch",
                                "read passed the barrier",
                                "put acknowledged by the standby",
                                "put denied by the standby",
                                "request waited for a promotion",
                                "lease kept by renewals",
                                "lease kept for a forgotten client",
                                "planned promotion",
                                "forced promotion"))
                .allMatch(count -> total.of(count) > 0);
    }

    @Test
    void seedDeterminesTheRun() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        Subsystem.STANDBY.run(4, first::add);
        Subsystem.STANDBY.run(4, second::add);

        assertThat(first).isNotEmpty().isEqualTo(second);
    }
}
