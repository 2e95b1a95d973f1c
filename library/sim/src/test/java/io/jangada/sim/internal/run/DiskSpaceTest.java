package io.jangada.sim.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.StateMachine;
import io.jangada.node.internal.member.Member;
import io.jangada.node.storage.Limits;
import io.jangada.raft.Bytes;
import io.jangada.raft.Settings;
import io.jangada.sim.internal.cluster.SimHost;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Cluster;
import io.jangada.sim.world.Workload;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * One client sends small writes one at a time, so each takes a padded block of the WAL. The
 * snapshot policy has to count those blocks, and a member has to free a full disk by itself.
 */
final class DiskSpaceTest {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1_000 * MS;
    private static final long SEGMENT = 256 << 10;
    private static final Limits LIMITS =
            new Limits(SEGMENT, 32 << 10, 16 << 10, 1 << 20, 64 << 10, 16 << 10, 64);

    /** Room for the identity, the vote and small snapshots, but not for a segment. */
    private static final long SMALL_FILES = 64 << 10;

    private final Writer writer = new Writer();

    @ParameterizedTest(name = "restarts: {0}")
    @ValueSource(booleans = {false, true})
    void walStaysWithinSnapshotBytesPlusRetainedBytes(boolean restarts) {
        long bytes = 4 * SEGMENT;
        SnapshotPolicy policy =
                new SnapshotPolicy(
                        bytes, 1 << 20, 3600 * SECOND, SEGMENT, 1 << 20, 1 << 30, SECOND);
        ConfiguredWorld<Long> world = world(1, policy, 40 * SECOND);
        SimHost<Long> host = world.state().hosts().getFirst();
        // Between two restarts the member writes less than the policy's bytes.
        for (long at = 4 * SECOND; restarts && at < 40 * SECOND; at += 4 * SECOND) {
            world.state().at(at, () -> host.crashAndRestart(true, 10 * MS));
        }
        List<Long> journalBytes = new ArrayList<>();
        sample(
                world,
                () -> journalBytes.add(host.isUp() ? member(host).stats().journalBytes() : 0));

        run(world);

        assertThat(writer.acknowledged * 4096).isGreaterThan(4 * bytes);
        assertThat(journalBytes.stream().mapToLong(Long::longValue).max().orElseThrow())
                .isBetween(bytes, bytes + policy.keepBytes() + 2 * SEGMENT);
    }

    @Test
    void takesSnapshotBeforeDiskIsFull() {
        // Once the disk has refused a segment, a snapshot of this size would not fit any more.
        writer.paddingBytes = (int) SEGMENT;
        ConfiguredWorld<Long> world = world(3, SnapshotPolicy.DEFAULT, 20 * SECOND);
        world.state().hosts().forEach(host -> host.disk.setCapacity(8 * SEGMENT + SMALL_FILES));
        List<Boolean> full = new ArrayList<>();
        sample(
                world,
                () -> world.state().hosts().forEach(host -> full.add(member(host).isDiskFull())));

        run(world);

        assertThat(writer.acknowledged * 4096).isGreaterThan(12 * SEGMENT);
        assertThat(full.contains(true)).as("a disk was full").isFalse();
    }

    @ParameterizedTest(name = "{0} members")
    @ValueSource(ints = {1, 3})
    void freesDiskThatFillsWithEverySegment(int members) {
        ConfiguredWorld<Long> world = world(members, SnapshotPolicy.DEFAULT, 20 * SECOND);
        world.state().hosts().forEach(host -> host.disk.setCapacity(3 * SEGMENT + SMALL_FILES));

        run(world);

        assertThat(writer.acknowledged * 4096).isGreaterThan(8 * SEGMENT);
    }

    @Test
    void restartFreesFullDisk() {
        writer.snapshots = false;
        ConfiguredWorld<Long> world = world(1, SnapshotPolicy.DEFAULT, 20 * SECOND);
        SimHost<Long> host = world.state().hosts().getFirst();
        host.disk.setCapacity(6 * SEGMENT + SMALL_FILES);
        long[] beforeRestart = new long[1];
        world.state()
                .at(
                        10 * SECOND,
                        () -> {
                            assertThat(member(host).isDiskFull()).isTrue();
                            beforeRestart[0] = writer.acknowledged;
                            writer.snapshots = true;
                            host.crashAndRestart(true, 10 * MS);
                        });

        run(world);

        assertThat((writer.acknowledged - beforeRestart[0]) * 4096).isGreaterThan(4 * SEGMENT);
    }

    @Test
    void followerFreesDiskWhileItsAppendsWaitForSpace() {
        writer.snapshots = false;
        writer.pauseNanos = 100 * MS;
        ConfiguredWorld<Long> world = world(3, SnapshotPolicy.DEFAULT, 90 * SECOND);
        SimHost<Long> host = world.state().hosts().getLast();
        host.disk.setCapacity(4 * SEGMENT + SMALL_FILES);
        long[] stalledAt = new long[1];
        world.state()
                .at(
                        40 * SECOND,
                        () -> {
                            assertThat(member(host).isDiskFull()).isTrue();
                            assertThat(member(host).queueDepths().queuedBytes()).isPositive();
                            stalledAt[0] = member(host).status().durableIndex();
                            writer.snapshots = true;
                        });
        world.state()
                .at(
                        89 * SECOND,
                        () ->
                                assertThat(member(host).status().durableIndex())
                                        .isGreaterThan(stalledAt[0] + 300));

        run(world);
    }

    private ConfiguredWorld<Long> world(int members, SnapshotPolicy policy, long nanos) {
        Setup.Pace pace = new Setup.Pace(1_000, 40_000, MS / 2, 2 * MS, MS / 10, MS, true);
        Settings core = Settings.of(30, 150);
        Setup setup =
                new Setup(members, members, core, LIMITS, 5_000, 1024, nanos, false, policy, pace);
        return new ConfiguredWorld<>(1, setup, List.of(), writer);
    }

    private static void sample(ConfiguredWorld<Long> world, Runnable probe) {
        for (long at = SECOND; at < world.state().setup().troubled(); at += 20 * MS) {
            world.state().at(at, probe);
        }
    }

    private static void run(ConfiguredWorld<Long> world) {
        assertThat(world.run().violation()).isNull();
    }

    private static Member<Long> member(SimHost<Long> host) {
        return Objects.requireNonNull(host.member());
    }

    /** Increments a counter, and waits for each answer before it sends the next command. */
    private static final class Writer implements Workload<Long> {
        boolean snapshots = true;
        int paddingBytes;
        long pauseNanos = 15 * MS;
        long acknowledged;
        private long highest;
        private boolean inFlight;
        private boolean stopped;

        @Override
        public StateMachine<Long> machine() {
            return new StateMachine<>() {
                private long count;

                @Override
                public Long apply(long index, Bytes command) {
                    return ++count;
                }

                @Override
                public @Nullable Image snapshot() {
                    return snapshots
                            ? Image.of(Bytes.utf8(count + " ".repeat(paddingBytes)))
                            : null;
                }

                @Override
                public long snapshotBytes() {
                    return paddingBytes;
                }

                @Override
                public Loader restorer() {
                    return Loader.whole(bytes -> count = Long.parseLong(bytes.text().strip()));
                }
            };
        }

        @Override
        public long digest(Long result) {
            return result;
        }

        @Override
        public void start(Cluster<Long> cluster) {
            write(cluster, 0);
        }

        private void write(Cluster<Long> cluster, int member) {
            if (stopped) {
                return;
            }
            inFlight = true;
            cluster.propose(
                    member,
                    Bytes.utf8("1"),
                    answer -> {
                        inFlight = false;
                        boolean failed = answer instanceof Answer.Failed;
                        if (answer instanceof Answer.Got(var applied)) {
                            acknowledged++;
                            highest = applied.result();
                        }
                        int next = failed ? (member + 1) % cluster.members() : member;
                        cluster.after(pauseNanos, () -> write(cluster, next));
                    });
        }

        @Override
        public void stop() {
            stopped = true;
        }

        @Override
        public boolean isIdle() {
            return !inFlight;
        }

        @Override
        public long acknowledged() {
            return acknowledged;
        }

        @Override
        public @Nullable String check() {
            return highest >= acknowledged ? null : "an acknowledged write is lost";
        }
    }
}
