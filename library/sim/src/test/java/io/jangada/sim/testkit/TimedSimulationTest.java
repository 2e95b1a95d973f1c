package io.jangada.sim.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.RaftCodec;
import io.jangada.node.StreamingStateMachine;
import io.jangada.node.TimedStateMachine;
import io.jangada.node.Timers;
import io.jangada.node.TypedStateMachine;

import org.junit.jupiter.api.Test;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.function.Supplier;

class TimedSimulationTest {
    /** A command holds one of a few locks for an hour, or releases it. */
    static class Locks
            implements TimedStateMachine<Long>,
                    TypedStateMachine<Long, Long>,
                    StreamingStateMachine<Long> {
        final Timers timers = Timers.create();
        long held;
        long expired;

        @Override
        public Timers timers() {
            return timers;
        }

        @Override
        public RaftCodec<Long> commandCodec() {
            return RaftCodec.ofLong();
        }

        @Override
        public RaftCodec<Long> resultCodec() {
            return RaftCodec.ofLong();
        }

        Duration lease() {
            return Duration.ofHours(1);
        }

        @Override
        public Long apply(long index, Long lock) {
            if (!timers.cancel(lock)) {
                timers.schedule(lock, timers.now().plus(lease()));
            }
            held ^= 1L << lock;
            return held;
        }

        @Override
        public void onTimer(long index, long lock) {
            held &= ~(1L << lock);
            expired++;
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(held);
            new DataOutputStream(out).writeLong(expired);
        }

        @Override
        public void readSnapshot(InputStream in) throws IOException {
            held = new DataInputStream(in).readLong();
            expired = new DataInputStream(in).readLong();
        }
    }

    private static Simulation<Locks> simulate(Supplier<Locks> factory) {
        return Simulation.of(factory)
                .commands(RaftCodec.ofLong(), random -> random.nextLong(6))
                .seeds(2);
    }

    @Test
    void correctMachinePassesAndItsTimersFire() {
        long[] expired = {0};
        simulate(Locks::new)
                .invariant(locks -> {
                    expired[0] = Math.max(expired[0], locks.expired);
                    return Long.bitCount(locks.held) == locks.timers.size();
                })
                .run();
        assertThat(expired[0]).isGreaterThan(2);
    }

    @Test
    void machineWhoseTimersFireInTheEntryOfTheirCommandPasses() {
        class Brief extends Locks {
            @Override
            Duration lease() {
                return expired % 2 == 0 ? Duration.ZERO : super.lease();
            }
        }
        simulate(Brief::new)
                .invariant(locks -> Long.bitCount(locks.held) == locks.timers.size())
                .run();
    }

    @Test
    void namesOnTimerIfItThrows() {
        class Throwing extends Locks {
            @Override
            public void onTimer(long index, long lock) {
                throw new IllegalStateException("no such lock");
            }
        }
        assertThatThrownBy(simulate(Throwing::new)::run)
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContainingAll("Throwing.onTimer", "no such lock", "due timers fire");
    }

    @Test
    void findsDeadlineThatIsNotDeterministic() {
        class Jittered extends Locks {
            @Override
            Duration lease() {
                return super.lease().plusMillis(System.identityHashCode(this));
            }
        }
        assertThatThrownBy(simulate(Jittered::new)::run)
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContainingAll("is not deterministic", "The set of timers at index");
    }
}
