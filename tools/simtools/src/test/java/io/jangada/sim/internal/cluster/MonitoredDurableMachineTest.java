package io.jangada.sim.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Result;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.raft.Bytes;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.simtools.load.KeyValueLoad;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.TreeMap;

/** Tests what the check of I29 learns from a state machine that opens. */
final class MonitoredDurableMachineTest {
    private static final long SECOND = 1_000_000_000L;

    /** A state that an earlier process has left, and whose durability it never reported. */
    private record StoredState(Position position, long durableIndex)
            implements DurableStateMachine<Result>, MachineStorage<Result> {
        @Override
        public Position open() {
            return position;
        }

        @Override
        public Result apply(long index, Bytes command) {
            throw new AssertionError("the machine is only opened");
        }

        @Override
        public void commit(Position next) {}

        @Override
        public void flush() {}

        @Override
        public DurableStateMachine<Result> newMachine() {
            return this;
        }

        @Override
        public void completeFlushes() {}

        @Override
        public void crash(boolean powerCut) {}

        @Override
        public void discard() {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void openedStateCountsAsDurableOnlyIfTheMachineSaysSo(boolean durable) {
        Scene scene = SceneGenerator.scene(Family.CRASH, 1, 20 * SECOND);
        var world = new SimWorld<>(1, scene.setup(), List.of(), new KeyValueLoad(scene.load()));
        world.add(world.handshakes());
        world.handshakes().begin();
        world.hosts().forEach(SimHost::start);
        world.runUntil(20 * world.electionTimeout());
        assertThat(world.oracle().committed()).isPositive();
        var position = new Position(1, world.oracle().committedTerm(1));
        var stored = new StoredState(position, durable ? 1 : 0);
        var host = new DurableHost<>(world, world.hosts().getFirst(), new TreeMap<>(), _ -> stored);

        assertThat(host.openMachine()).isEqualTo(position);

        assertThat(world.oracle().violation()).isNull();
        assertThat(host.check().durablePosition()).isEqualTo(durable ? position : Position.NONE);
    }
}
