package io.jangada.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;
import io.jangada.sim.check.Violation;
import io.jangada.sim.seed.Draw;
import io.jangada.sim.seed.Family;
import io.jangada.testing.Sampling;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The example of docs/develop/simulation.md: simulates a user's state machine, clients and
 * invariants.
 */
@Tag("long")
final class CounterWorldTest {
    private static final long MINUTE = 60_000_000_000L;

    static class Counter implements StateMachine<Long> {
        long sum;

        @Override
        public Long apply(long index, Bytes command) {
            return sum += Long.parseLong(command.text());
        }

        @Override
        public Image snapshot() {
            return Image.of(Bytes.utf8(Long.toString(sum)));
        }

        @Override
        public Loader restorer() {
            return Loader.whole(bytes -> sum = Long.parseLong(bytes.text()));
        }
    }

    /** Three clients that repeatedly add 1. */
    static class Adding implements Workload<Long> {
        private long requested;
        private long acknowledged;
        private long highest;
        private int inFlight;
        private boolean stopped;

        @Override
        public StateMachine<Long> machine() {
            return new Counter();
        }

        @Override
        public long digest(Long result) {
            return result;
        }

        @Override
        public void start(Cluster<Long> cluster) {
            for (int client = 0; client < 3; client++) {
                add(cluster, client);
            }
        }

        private void add(Cluster<Long> cluster, int member) {
            if (!stopped) {
                inFlight++;
                requested++;
                send(cluster, member % cluster.members());
            }
        }

        void send(Cluster<Long> cluster, int member) {
            cluster.propose(
                    member,
                    Bytes.utf8("1"),
                    answer -> {
                        switch (answer) {
                            case Answer.Got(var applied) -> {
                                acknowledged++;
                                highest = Math.max(highest, applied.result());
                                done(cluster, member);
                            }
                            case Answer.Failed(var how) -> failed(cluster, member);
                        }
                    });
        }

        void failed(Cluster<Long> cluster, int member) {
            done(cluster, member + 1);
        }

        private void done(Cluster<Long> cluster, int next) {
            inFlight--;
            cluster.after(20_000_000, () -> add(cluster, next));
        }

        @Override
        public void stop() {
            stopped = true;
        }

        @Override
        public boolean isIdle() {
            return inFlight == 0;
        }

        @Override
        public long acknowledged() {
            return acknowledged;
        }

        @Override
        public @Nullable String look(StateMachine<Long> machine) {
            return ((Counter) machine).sum > requested
                    ? "the counter is %d, but only %d additions were requested"
                            .formatted(((Counter) machine).sum, requested)
                    : null;
        }

        @Override
        public @Nullable String check() {
            return highest >= acknowledged ? null : "an acknowledged addition is lost";
        }
    }

    private static @Nullable Violation firstViolation(
            Family family, java.util.function.Supplier<Workload<Long>> load) {
        for (long seed = 1; seed <= (family == Family.SWARM ? Sampling.count(2, 5) : 5); seed++) {
            World.Run run = Draw.world(family, seed, MINUTE / 2, load.get()).run();
            if (run.violation() != null) {
                return run.violation();
            }
            assertThat(run.acknowledged()).isGreaterThan(50);
        }
        return null;
    }

    @Test
    @Tag("long")
    void counterKeepsEveryAcknowledgedAddition() {
        assertThat(firstViolation(Family.SWARM, Adding::new)).isNull();
    }

    /**
     * More clients, and a state machine that asks for proposals to be delayed into larger batches.
     */
    private static final class Lingering extends Adding {
        @Override
        public void start(Cluster<Long> cluster) {
            super.start(cluster);
            cluster.after(7_000_000, () -> super.start(cluster));
        }

        @Override
        public StateMachine<Long> machine() {
            return new Counter() {
                @Override
                public long linger() {
                    return sum % 40 * 1_000_000;
                }
            };
        }
    }

    @Test
    @Tag("long")
    void counterKeepsEveryAdditionWithLingeringProposals() {
        assertThat(firstViolation(Family.SWARM, Lingering::new)).isNull();
    }

    /** A client bug: retrying a command whose outcome is unknown can apply it twice. */
    @Test
    void detectsClientThatRetriesUnknownOutcome() {
        Violation violation =
                firstViolation(
                        Family.CRASH,
                        () ->
                                new Adding() {
                                    @Override
                                    void failed(Cluster<Long> cluster, int member) {
                                        send(cluster, (member + 1) % cluster.members());
                                    }
                                });
        assertThat(violation).asString().startsWith("U1: ").endsWith(" additions were requested");
    }

    /** A state machine bug: its result depends on something that is not in the log. */
    @Test
    void detectsNondeterministicStateMachine() {
        long[] started = {0};
        Violation violation =
                firstViolation(
                        Family.CALM,
                        () ->
                                new Adding() {
                                    @Override
                                    public StateMachine<Long> machine() {
                                        long number = started[0]++;
                                        return new Counter() {
                                            @Override
                                            public Long apply(long index, Bytes command) {
                                                return index == 20
                                                        ? sum += number % 2
                                                        : super.apply(index, command);
                                            }
                                        };
                                    }
                                });
        assertThat(violation).asString().startsWith("I12: ");
    }

    @Test
    void sampleOfTheManualPasses() {
        long seed = 1;
        World.Run run =
                Draw.world(Family.SWARM, seed, 60_000_000_000L, new Adding())
                        .run(); // one simulated minute
        assertThat(run.violation()).isNull();
    }
}
