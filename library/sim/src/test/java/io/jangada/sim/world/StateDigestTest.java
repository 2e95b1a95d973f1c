package io.jangada.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.sim.internal.check.InvariantOracle;
import io.jangada.sim.internal.cluster.MonitoredStateMachine;
import io.jangada.sim.world.CounterWorldTest.Adding;
import io.jangada.sim.world.CounterWorldTest.Counter;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

final class StateDigestTest {
    /** The digest by which I12 compares members must travel with a snapshot. */
    @Test
    void stateDigestIsRestoredFromSnapshot() {
        InvariantOracle oracle = new InvariantOracle(List.of(new ServerId(1), new ServerId(2)));
        MonitoredStateMachine<Long> one =
                MonitoredStateMachine.of(new Adding(), oracle, new ServerId(1));
        MonitoredStateMachine<Long> other =
                MonitoredStateMachine.of(new Adding(), oracle, new ServerId(2));
        for (int index = 1; index <= 12; index++) {
            one.apply(index, Bytes.utf8("1"));
        }
        other.apply(1, Bytes.utf8("7"));
        Bytes image = image(one);
        Loader loader = other.restorer();
        for (int at = 0; at < image.size(); at++) {
            loader.take(image.slice(at, at + 1));
        }
        assertThat(image(other)).isNotEqualTo(image);
        loader.end();
        assertThat(image(other)).isEqualTo(image);
        assertThat(((Counter) other.machine()).sum).isEqualTo(12);

        one.apply(13, Bytes.utf8("1"));
        other.apply(13, Bytes.utf8("1"));
        assertThat(image(other)).isEqualTo(image(one)).isNotEqualTo(image);
    }

    private static Bytes image(MonitoredStateMachine<Long> machine) {
        ByteBuffer all = ByteBuffer.allocate(100);
        try (Image image = Objects.requireNonNull(machine.snapshot())) {
            for (Bytes piece = image.next(); piece != null; piece = image.next()) {
                piece.writeTo(all);
            }
        }
        return Bytes.copyOf(all.flip());
    }
}
