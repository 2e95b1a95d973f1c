package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Queries on the apply thread, on virtual time. */
class QueryTest {
    private static final long MS = VirtualCluster.MILLISECOND;

    /** The value of {@code readsMax} in a virtual cluster. */
    private static final int QUERIES_MAX = 8;

    private final VirtualCluster world = new VirtualCluster(1, 3);

    private static CompletableFuture<QueryOutcome<Long>> querySum(VirtualMember at) {
        return at.member.query(() -> at.counter.sum);
    }

    private long add(long amount) {
        return ((Outcome.Applied<Long>) world.await(world.leader().add(amount))).index();
    }

    @Test
    void answersFromLocalStateWithoutALeader() {
        VirtualMember leader = world.leader();
        long index = add(5);
        world.partitioned.add(leader.id);
        world.until(() -> !leader.isLeader());

        assertThat(world.await(querySum(leader))).isEqualTo(new QueryOutcome.Answered<>(index, 5L));
    }

    @Test
    void linearizableQueryWaitsForTheWriteAndRunsInTheSameTurnAfterPublication() {
        VirtualMember follower = world.follower();
        world.await(follower.member.read(ReadMode.READ_INDEX));
        follower.applying = false;
        long index = add(7);
        long batches = follower.counter.batches;
        CompletableFuture<QueryOutcome<List<Long>>> query =
                follower.member.read(
                        ReadMode.READ_INDEX,
                        () -> List.of(follower.counter.sum, follower.counter.batches - batches));
        world.run(100 * MS);
        assertThat(query).isNotDone();

        follower.member.applier().doWork();
        assertThat(query).isCompletedWithValue(new QueryOutcome.Answered<>(index, List.of(7L, 1L)));
    }

    @Test
    void linearizableQueryDoesNotRunOnAPartitionedLeader() {
        VirtualMember leader = world.leader();
        add(1);
        world.partitioned.add(leader.id);
        List<String> ran = new ArrayList<>();

        assertThat(world.await(leader.member.read(ReadMode.READ_INDEX, () -> ran.add("query"))))
                .isEqualTo(new QueryOutcome.Refused<>(Reason.TIMED_OUT));
        assertThat(ran).isEmpty();
    }

    @Test
    void waitsForTheEndOfARestore() {
        VirtualMember leader = world.leader();
        long index = add(5);
        world.await(leader.member.saveSnapshot());
        VirtualMember again = world.restart(leader);
        CompletableFuture<QueryOutcome<Long>> query = querySum(again);
        again.member.applier().doWork();
        assertThat(query).isNotDone();

        assertThat(world.await(query)).isEqualTo(new QueryOutcome.Answered<>(index, 5L));
    }

    @Test
    void exceptionOrErrorFailsOnlyItsQuery() {
        VirtualMember leader = world.leader();
        RuntimeException exception = new IllegalStateException("on purpose");
        Error error = new AssertionError("on purpose");
        CompletableFuture<QueryOutcome<Long>> first =
                leader.member.query(() -> {
                    throw exception;
                });
        CompletableFuture<QueryOutcome<Long>> second =
                leader.member.query(() -> {
                    throw error;
                });
        add(1);

        assertThat(first).isCompletedWithValue(new QueryOutcome.Threw<>(exception));
        assertThat(second).isCompletedWithValue(new QueryOutcome.Threw<>(error));
        assertThat(leader.fatal).isEmpty();
    }

    @Test
    void neverSeesTheStateThatAFailedCommandLeft() {
        VirtualMember leader = world.leader();
        leader.counter.poison = 13;
        leader.applying = false;
        var _ = leader.add(1);
        var _ = leader.add(13);
        world.run(100 * MS);
        CompletableFuture<QueryOutcome<Long>> query = querySum(leader);
        leader.applying = true;

        assertThat(world.await(query)).isEqualTo(new QueryOutcome.Refused<>(Reason.STOPPED));
        assertThat(querySum(leader))
                .isCompletedWithValue(new QueryOutcome.Refused<>(Reason.STOPPED));
    }

    @Test
    void isBoundedAndExpires() {
        VirtualMember leader = world.leader();
        leader.applying = false;
        List<String> ran = new ArrayList<>();
        List<CompletableFuture<QueryOutcome<Boolean>>> pending = new ArrayList<>();
        for (int i = 0; i < QUERIES_MAX; i++) {
            pending.add(leader.member.query(() -> ran.add("query")));
        }
        assertThat(querySum(leader)).isCompletedWithValue(new QueryOutcome.Refused<>(Reason.BUSY));
        world.run(1_990 * MS);
        assertThat(pending).noneMatch(CompletableFuture::isDone);
        world.run(20 * MS);

        assertThat(pending)
                .extracting(each -> each.getNow(null))
                .containsOnly(new QueryOutcome.Refused<>(Reason.TIMED_OUT));
        leader.applying = true;
        assertThat(world.await(querySum(leader))).isInstanceOf(QueryOutcome.Answered.class);
        assertThat(ran).isEmpty();
    }

    @Test
    void expiresWhileItRuns() {
        VirtualMember leader = world.leader();
        CompletableFuture<QueryOutcome<Boolean>> slow =
                leader.member.query(() -> {
                    leader.applying = false;
                    world.run(3_000 * MS);
                    return true;
                });
        assertThat(world.await(slow)).isEqualTo(new QueryOutcome.Refused<>(Reason.TIMED_OUT));
    }

    @Test
    void skipsCancelledQuery() {
        VirtualMember leader = world.leader();
        List<String> ran = new ArrayList<>();
        leader.member.query(() -> ran.add("cancelled")).cancel(false);
        world.await(leader.member.query(() -> ran.add("next")));
        assertThat(ran).containsExactly("next");
    }

    @Test
    void queryThatQueuesAnotherDoesNotHoldTheApplyThread() {
        VirtualMember leader = world.leader();
        CompletableFuture<QueryOutcome<Long>> next =
                querySum(leader).thenCompose(_ -> querySum(leader));

        assertThat(leader.member.applier().doWork()).isTrue();
        assertThat(next).isNotDone();
        leader.member.applier().doWork();
        assertThat(next).isDone();
    }

    @Test
    void appliesCommandsBetweenSlowQueries() {
        VirtualMember leader = world.leader();
        world.await(leader.add(1));
        leader.applying = false;
        for (int i = 0; i < 4; i++) {
            var _ =
                    leader.member.query(() -> {
                        world.freeze(20 * VirtualCluster.MILLISECOND);
                        return 0;
                    });
        }
        leader.member.applier().doWork();
        var write = leader.add(1);
        world.run(10 * VirtualCluster.MILLISECOND);
        leader.member.applier().doWork();

        assertThat(write).isCompletedWithValueMatching(Outcome.Applied.class::isInstance);
        assertThat(leader.member.metrics().pendingQueries()).isEqualTo(2);
    }
}
