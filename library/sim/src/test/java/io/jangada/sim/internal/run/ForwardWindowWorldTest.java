package io.jangada.sim.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.Outcome;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.StateMachine;
import io.jangada.node.storage.Limits;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Standing;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Raft;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.internal.world.Witness;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Answer.Failure;
import io.jangada.sim.world.Cluster;
import io.jangada.sim.world.Workload;
import io.jangada.sim.world.World;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A burst through one follower fills its window of forwarded commands while the network loses every
 * message. Each command must still be applied, once, which fails if the window is not released.
 */
@Tag("long")
final class ForwardWindowWorldTest {
    private static final long MS = 1_000_000;
    private static final long BURST_AT = 4_000 * MS;
    private static final long OUTAGE_ENDS_AT = BURST_AT + 200 * MS;
    private static final int WINDOW_BYTES = 512 << 10;
    private static final int BATCH_BYTES = 64 << 10;
    private static final int COMMANDS = 140;
    private static final Bytes COMMAND = Bytes.owned(new byte[15_000]);
    private static final int SEEDS = Integer.getInteger("jangada.forwardWindowSeeds", 6);

    private static final Setup SETUP =
            new Setup(
                    3,
                    3,
                    new Settings(
                            500 * MS, 50 * MS, BATCH_BYTES, 4096, 8, 4 << 20, 64 << 20, 4096, 1024),
                    new Limits(
                            256 << 10,
                            16 << 10,
                            16 << 10,
                            4 * WINDOW_BYTES,
                            64 << 10,
                            16 << 10,
                            64),
                    5_000,
                    1024,
                    15_000 * MS,
                    false,
                    SnapshotPolicy.DEFAULT,
                    new Setup.Pace(1_000, 40_000, MS / 10, MS, MS / 10, MS, true));

    /** The result of a command is the number of commands so far. */
    private static final class Count implements StateMachine<Long> {
        private long count;

        @Override
        public Long apply(long index, Bytes command) {
            return command.equals(COMMAND) ? ++count : count;
        }

        @Override
        public Image snapshot() {
            return Image.of(Bytes.utf8(Long.toString(count)));
        }

        @Override
        public Loader restorer() {
            return Loader.whole(bytes -> count = Long.parseLong(bytes.text()));
        }
    }

    private static final class Burst implements Workload<Long>, Witness {
        private @Nullable ServerId follower;
        private long termAtBurst;
        private long bytesForwardedInOutage;
        private long bytesForwardedToNextLeader;
        private final List<Answer<Outcome<Long>>> failures = new ArrayList<>();
        private int burstApplied;
        private long smallApplied;
        private int inFlight;
        private int unreachable;
        private boolean stopped;

        @Override
        public void stepping(ServerId id, long now, Raft raft, Input input) {
            if (raft.status().role() != Standing.FOLLOWER) {
                return;
            }
            if (now < BURST_AT) {
                follower = id;
                termAtBurst = raft.status().currentTerm();
            } else if (id.equals(follower) && input instanceof Input.Propose propose) {
                if (now < OUTAGE_ENDS_AT) {
                    bytesForwardedInOutage += propose.sizes().total();
                } else if (raft.status().currentTerm() > termAtBurst) {
                    bytesForwardedToNextLeader += propose.sizes().total();
                }
            }
        }

        @Override
        public StateMachine<Long> machine() {
            return new Count();
        }

        @Override
        public long digest(Long result) {
            return result;
        }

        @Override
        public void start(Cluster<Long> cluster) {
            cluster.after(BURST_AT + MS - cluster.now(), () -> sendBurst(cluster));
            cluster.after(SETUP.troubled() - cluster.now(), () -> keepWriting(cluster));
        }

        private int member() {
            return (int) Objects.requireNonNull(follower).value() - 1;
        }

        private void sendBurst(Cluster<Long> cluster) {
            for (int i = 0; i < COMMANDS; i++) {
                cluster.submit(member(), COMMAND, this::record);
            }
        }

        private void record(Answer<Outcome<Long>> answer) {
            if (answer instanceof Answer.Got(Outcome.Applied<Long> _)) {
                burstApplied++;
            } else {
                failures.add(answer);
            }
        }

        /**
         * The healing phase waits for these writes, which pass through the same window unless that
         * phase keeps the follower down.
         */
        private void keepWriting(Cluster<Long> cluster) {
            if (stopped) {
                return;
            }
            inFlight++;
            cluster.propose(
                    (member() + unreachable) % SETUP.members(),
                    Bytes.utf8("small"),
                    answer -> {
                        inFlight--;
                        if (answer instanceof Answer.Failed<?> failed
                                && failed.how() == Failure.NOT_SENT) {
                            unreachable++;
                        }
                        smallApplied += answer instanceof Answer.Got<?> ? 1 : 0;
                        cluster.after(50 * MS, () -> keepWriting(cluster));
                    });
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
            return burstApplied + smallApplied;
        }

        @Override
        public @Nullable String look(StateMachine<Long> machine) {
            return ((Count) machine).count > COMMANDS ? "a command was applied twice" : null;
        }

        @Override
        public @Nullable String check() {
            return burstApplied == COMMANDS
                    ? null
                    : "only %d commands of the burst were applied; failures: %s"
                            .formatted(burstApplied, failures.stream().distinct().toList());
        }
    }

    private static List<Burst> runSeeds(Fault afterOutage) {
        Fault outage = new Fault.Storm(BURST_AT, OUTAGE_ENDS_AT - BURST_AT, 1, 0, 0);
        List<Burst> bursts = new ArrayList<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            Burst burst = new Burst();
            World.Run run =
                    new ConfiguredWorld<>(seed, SETUP, List.of(outage, afterOutage), burst)
                            .withWitness(burst)
                            .run();
            assertThat(run.violation()).as("seed %d", seed).isNull();
            assertThat(burst.bytesForwardedInOutage)
                    .as("seed %d forwards one window", seed)
                    .isBetween((long) WINDOW_BYTES, (long) WINDOW_BYTES + BATCH_BYTES);
            bursts.add(burst);
        }
        return bursts;
    }

    @Test
    void releasesFullWindowWhileMessagesAreLost() {
        assertThat(runSeeds(new Fault.Storm(OUTAGE_ENDS_AT + MS, 1_000 * MS, 0.05, 0.05, 0)))
                .as("without the help of an election")
                .anyMatch(burst -> burst.bytesForwardedToNextLeader == 0);
    }

    @Test
    void releasesFullWindowWhenLeaderChanges() {
        assertThat(runSeeds(new Fault.Crash(OUTAGE_ENDS_AT, 0, 3_000 * MS)))
                .as("the follower does not always win the election itself")
                .anyMatch(burst -> burst.bytesForwardedToNextLeader > 2 * WINDOW_BYTES);
    }
}
