package io.jangada.sim.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.RaftCodec;
import io.jangada.node.TypedStateMachine;

import org.junit.jupiter.api.Test;

class TypedSimulationTest {
    private static final RaftCodec<Integer> UNSIGNED =
            RaftCodec.ofText("unsigned", String::valueOf, Integer::parseUnsignedInt);

    private static final class Register implements TypedStateMachine<Integer, Integer> {
        private int value;

        @Override
        public RaftCodec<Integer> commandCodec() {
            return UNSIGNED;
        }

        @Override
        public Integer apply(long index, Integer command) {
            value = command;
            return value;
        }
    }

    private final Simulation<Register> simulation = Simulation.of(Register::new);

    @Test
    void appliesTheGeneratedObjects() {
        simulation.commands(UNSIGNED, _ -> 7).invariant("not 7", register -> register.value != 7);

        assertThatThrownBy(simulation::run).hasMessageContainingAll("\"not 7\"", "\"7\"");
    }

    @Test
    void blamesTheGeneratorForACommandThatAMemberWouldReject() {
        assertThatThrownBy(simulation.commands(UNSIGNED, _ -> -1)::run)
                .hasMessageContainingAll("generator", "\"unsigned\" cannot decode 2 bytes");
    }
}
