package io.jangada.node;

import static io.jangada.node.support.VirtualCluster.MILLISECOND;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.support.DurableClusterTestBase;
import io.jangada.node.support.DurableCounter;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;

/** Linearizable reads that skip the apply thread. */
class DirectReadTest {
    private final VirtualCluster world = new VirtualCluster(1, 3);

    private long write() {
        long index = ((Outcome.Applied<Long>) world.await(world.leader().add(1))).index();
        world.run(100 * MILLISECOND);
        return index;
    }

    @Test
    void completesWithoutTheApplierIfTheIndexIsApplied() {
        long index = write();
        for (VirtualMember one : world.all()) {
            one.applying = false;
            CompletableFuture<ReadOutcome> ordinary = one.member.read(ReadMode.READ_INDEX);
            assertThat(world.await(one.member.readDirect(ReadMode.READ_INDEX, null)))
                    .isEqualTo(new ReadOutcome.Ready(index));
            assertThat(ordinary).isNotDone();
        }
    }

    @Test
    void waitsForAnAcknowledgedWriteThatIsNotAppliedHere() {
        write();
        VirtualMember follower = world.follower();
        follower.applying = false;
        Outcome<Long> written = world.await(world.leader().add(1));

        CompletableFuture<Long> sum =
                follower.member
                        .readDirect(ReadMode.READ_INDEX, null)
                        .thenApply(_ -> follower.counter.sum);
        world.run(50 * MILLISECOND);
        assertThat(written).isInstanceOf(Outcome.Applied.class);
        assertThat(sum).isNotDone();

        follower.applying = true;
        assertThat(world.await(sum)).isEqualTo(2);
    }

    @Test
    void failsIfTheStateMachineIsAheadOfTheCluster() {
        VirtualCluster durable = VirtualCluster.durable(1, 3, DurableClusterTestBase.OFTEN);
        durable.await(durable.leader().add(1));
        VirtualMember old = durable.follower();
        durable.until(() -> old.counter.sum == 1);
        DurableCounter.State state = old.storage.written;
        old.storage.written =
                new DurableCounter.State(
                        new DurableStateMachine.Position(1000, state.position().term()),
                        state.sum(),
                        state.results());
        VirtualMember ahead = durable.restart(old);
        durable.run(100 * MILLISECOND);
        assertThat(ahead.fatal).isEmpty();

        assertThat(durable.await(ahead.member.readDirect(ReadMode.READ_INDEX, null)))
                .isEqualTo(new ReadOutcome.Refused(Reason.STOPPED));
    }

    @Test
    void failsAtALeaderWithoutAMajority() {
        write();
        VirtualMember leader = world.leader();
        world.partitioned.add(leader.id);

        assertThat(world.await(leader.member.readDirect(ReadMode.READ_INDEX, null)))
                .isInstanceOf(ReadOutcome.Refused.class);
    }
}
