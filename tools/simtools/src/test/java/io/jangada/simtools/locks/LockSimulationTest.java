package io.jangada.simtools.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.world.Coverage;
import io.jangada.simtools.subsystem.Subsystem;
import io.jangada.simtools.subsystem.SubsystemRuns;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Test;

import java.util.List;

final class LockSimulationTest {
    @Test
    void seedsViolateNothing() {
        Coverage total = SubsystemRuns.pass(Subsystem.LOCKS, 1, Sampling.count(15, 50));
        assertThat(
                        List.of(
                                "lock granted",
                                "lock key claimed again",
                                "lock withdrawn",
                                "lock not withdrawn",
                                "lock write applied after its failure"))
                .allMatch(count -> total.of(count) > 0);
    }
}
