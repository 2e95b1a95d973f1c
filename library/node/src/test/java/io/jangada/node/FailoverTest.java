package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Settings;
import io.jangada.raft.Standing;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Random;

/** Measures the time without a leader after the leader fails with writes in flight. */
@Tag("long")
class FailoverTest {
    private static final int SEEDS = 100;
    private static final long ELECTION = 1_000 * VirtualCluster.MILLISECOND;
    private static final Settings CORE = Settings.of(100, 1_000);

    /** Returns the time without a leader, in election timeouts. */
    private static double failoverTime(long seed, int size) {
        VirtualCluster world = new VirtualCluster(seed, size, CORE);
        world.all()
                .forEach(
                        member -> member.recorderStalled = true); // It would take most of the time.
        VirtualMember old = world.leader();
        world.run(ELECTION);
        long until =
                world.now() + (100 + new Random(seed).nextLong(100)) * VirtualCluster.MILLISECOND;
        while (world.now() < until) {
            var _ = old.add(1);
            world.run(VirtualCluster.MILLISECOND / 4);
        }
        world.partitioned.add(old.id);
        long start = world.now();
        VirtualMember next = world.leader();
        assertThat(next.id).isNotEqualTo(old.id);
        return (double) (world.now() - start) / ELECTION;
    }

    private static double[] sortedFailoverTimes(int size) {
        double[] all = new double[SEEDS];
        for (int i = 0; i < SEEDS; i++) {
            all[i] = failoverTime(i + 1, size);
        }
        Arrays.sort(all);
        System.out.println(
                size
                        + " members, in election timeouts: median "
                        + all[SEEDS / 2]
                        + ", p90 "
                        + all[SEEDS * 9 / 10]
                        + ", longest "
                        + all[SEEDS - 1]);
        return all;
    }

    /**
     * Members that only checked the time at the same ticks would campaign together and split the
     * vote.
     */
    @Test
    void campaignsAtElectionDeadlineNotAtNextTick() {
        VirtualCluster world = new VirtualCluster(1, 3, CORE);
        VirtualMember cutOff = world.follower();
        world.run(ELECTION);
        world.partitioned.add(cutOff.id);
        long tick = Config.of(cutOff.id, world.members(), CORE).tick();
        world.until(() -> cutOff.member.driver().patience(tick) < tick);
        long left = cutOff.member.driver().patience(tick);

        world.run(left - VirtualCluster.MILLISECOND);
        assertThat(cutOff.member.status().role()).isEqualTo(Standing.FOLLOWER);
        world.run(2 * VirtualCluster.MILLISECOND);
        assertThat(cutOff.member.status().role()).isEqualTo(Standing.PRE_CANDIDATE);
    }

    /**
     * The median would be 1.45 if a member that rejects a candidate's log waited for its own
     * timeout.
     */
    @Test
    void firstTimeoutDecidesElectionAmongThree() {
        assertThat(sortedFailoverTimes(3)[SEEDS / 2]).isLessThan(1.4);
    }

    /**
     * The maximum would be 2.9 if all members that reject a log campaigned early and split the
     * vote.
     */
    @Test
    void fiveMembersNeverNeedSecondTimeout() {
        assertThat(sortedFailoverTimes(5)[SEEDS - 1]).isLessThan(2);
    }
}
