package io.jangada.node;

import static io.jangada.node.support.VirtualCluster.MILLISECOND;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;

import org.junit.jupiter.api.Test;

/** Which applied batches wake the driver of a member that runs as in a {@link Node}. */
class RoutineWakeTest {
    private final VirtualCluster world = new VirtualCluster(1, 3);

    /** Returns a follower that has applied everything, and then stalls its applier. */
    private VirtualMember stall(VirtualMember follower) {
        world.await(world.leader().add(1));
        world.run(100 * MILLISECOND);
        follower.applying = false;
        return follower;
    }

    /** Applies what is queued, and returns how often that woke the driver. */
    private int wakesByApplier(VirtualMember one) {
        world.run(50 * MILLISECOND);
        int before = one.driver.wakes;
        assertThat(one.member.applier().doWork()).isTrue();
        return one.driver.wakes - before;
    }

    @Test
    void plainCommandLeavesTheDriverAsleepAndShowsInTheStatus() {
        VirtualMember follower = stall(world.follower());
        long index = ((Outcome.Applied<Long>) world.await(world.leader().add(1))).index();

        assertThat(wakesByApplier(follower)).isZero();
        assertThat(follower.member.status().lastApplied()).isLessThan(index);
        assertThat(follower.member.currentStatus().lastApplied()).isEqualTo(index);

        world.run(MILLISECOND);
        assertThat(follower.member.status().lastApplied()).isEqualTo(index);
    }

    @Test
    void firstEntryOfATermWakesTheDriver() {
        VirtualMember follower = stall(world.follower());
        world.await(world.leader().member.transferLeadership(follower.id));

        assertThat(wakesByApplier(follower)).isPositive();
    }

    @Test
    void plainCommandWakesADriverThatHoldsEntriesBack() {
        world.applyBytesMax = 1;
        VirtualMember follower = stall(world.restart(world.follower()));
        world.await(world.leader().add(1));
        world.await(world.leader().add(1));

        assertThat(wakesByApplier(follower)).isPositive();
    }
}
