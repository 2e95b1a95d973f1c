package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.internal.member.Member;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;

/** Waiting for a log index, on virtual time. */
class AwaitAppliedTest {
    private static final long MS = VirtualCluster.MILLISECOND;
    private static final SnapshotPolicy OFTEN =
            new SnapshotPolicy(1 << 20, 20, 3_600_000 * MS, 0, 0, 64 << 20, 50 * MS);

    private final VirtualCluster world = new VirtualCluster(1, 3, OFTEN);

    private long add() {
        return ((Outcome.Applied<Long>) world.await(world.leader().add(1))).index();
    }

    @Test
    void completesEachWaiterWhenItsIndexIsApplied() {
        VirtualMember follower = world.follower();
        long index = add();
        CompletableFuture<ReadOutcome> later = follower.member.awaitApplied(index + 2);
        CompletableFuture<Long> sumSeen =
                follower.member.awaitApplied(index + 1).thenApply(_ -> follower.counter.sum);
        world.run(100 * MS);
        assertThat(sumSeen).isNotDone();
        add();

        assertThat(world.await(sumSeen)).isEqualTo(2);
        assertThat(later).isNotDone();
        add();
        assertThat(world.await(later)).isEqualTo(new ReadOutcome.Ready(index + 2));
        assertThat(follower.member.awaitApplied(index))
                .isCompletedWithValue(new ReadOutcome.Ready(index + 2));
    }

    @Test
    void completesWhenASnapshotSkipsTheIndex() {
        VirtualMember follower = world.follower();
        world.partitioned.add(follower.id);
        CompletableFuture<ReadOutcome> waiting =
                follower.member.awaitApplied(10, ChronoUnit.FOREVER.getDuration());
        for (int i = 0; i < 50; i++) {
            add();
        }
        world.partitioned.clear();

        assertThat(world.await(waiting)).isInstanceOf(ReadOutcome.Ready.class);
        assertThat(follower.counter.indexes).doesNotContain(10L);
    }

    @Test
    void eachWaiterHasItsOwnDeadline() {
        Member<Long> member = world.leader().member;
        CompletableFuture<ReadOutcome> usual = member.awaitApplied(100);
        CompletableFuture<ReadOutcome> brief = member.awaitApplied(200, Duration.ofMillis(50));
        world.run(60 * MS);
        assertThat(brief).isCompletedWithValue(new ReadOutcome.Refused(Reason.TIMED_OUT));
        assertThat(usual).isNotDone();
        world.run(2_000 * MS);
        assertThat(usual).isCompletedWithValue(new ReadOutcome.Refused(Reason.TIMED_OUT));
    }

    @Test
    void isBoundedAndCancellingMakesRoom() {
        Member<Long> member = world.leader().member;
        CompletableFuture<ReadOutcome> first = member.awaitApplied(100);
        for (int i = 1; i < 8; i++) {
            assertThat(member.awaitApplied(100)).isNotDone();
        }
        assertThat(member.awaitApplied(100))
                .isCompletedWithValue(new ReadOutcome.Refused(Reason.BUSY));
        first.cancel(false);
        world.run(20 * MS);
        assertThat(member.awaitApplied(100)).isNotDone();
    }

    @Test
    void failsWhenTheMemberStops() {
        Member<Long> member = world.leader().member;
        CompletableFuture<ReadOutcome> waiting = member.awaitApplied(100);
        member.close();
        assertThat(waiting).isCompletedWithValue(new ReadOutcome.Refused(Reason.STOPPED));
        assertThat(member.awaitApplied(0))
                .isCompletedWithValue(new ReadOutcome.Refused(Reason.STOPPED));
    }

    @Test
    void namesInvalidArgument() {
        Member<Long> member = world.get(1).member;
        assertThatThrownBy(() -> member.awaitApplied(-1))
                .hasMessage("index must not be negative, was -1");
        assertThatThrownBy(() -> member.awaitApplied(1, Duration.ZERO))
                .hasMessage("timeout must be positive, was PT0S");
    }
}
