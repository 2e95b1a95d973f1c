package io.jangada.sim.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.seed.Family;
import io.jangada.simtools.load.KeyValueLoad;

import org.junit.jupiter.api.Test;

import java.util.List;

final class HostedGroupsTest {
    /** A replica whose clock is behind would wait that long at the host's rate limits. */
    @Test
    void replicasOfAHostReadTheSameTime() {
        Scene scene = SceneGenerator.scene(Family.MIX, 3, 60_000_000_000L);
        HostedGroups hosts = new HostedGroups();
        var first = new SimWorld<>(1, scene.setup(), List.of(), new KeyValueLoad(scene.load()));
        var second = new SimWorld<>(2, scene.setup(), List.of(), new KeyValueLoad(scene.load()));
        hosts.add(first);
        hosts.add(second);

        first.faultInjector.inject(new Fault.Leap(0, 1, 1_000));
        first.faultInjector.inject(new Fault.Drift(0, 2, 1.5));

        assertThat(second.hosts())
                .allSatisfy(host ->
                        assertThat(host.clock.read(1_000))
                                .isEqualTo(first.host(host.id).clock.read(1_000)));
    }
}
