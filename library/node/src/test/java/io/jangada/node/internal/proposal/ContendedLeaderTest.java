package io.jangada.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.budget.HostBudget;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;

import org.junit.jupiter.api.Test;

/** A leader whose host makes it wait for its turns does not pipeline small batches. */
final class ContendedLeaderTest {
    private static final long MS = VirtualCluster.MILLISECOND;

    private final VirtualCluster cluster = new VirtualCluster(1, 3);
    private VirtualMember leader = cluster.leader();
    private long startIndex;

    /** Starts a batch that cannot commit until the followers write again. */
    private void proposeOnHosts(int awake, long waitNanos) {
        cluster.inOrder = true;
        for (VirtualMember each : cluster.all()) {
            HostBudget budget = new HostBudget(64 << 20, 64 << 20, 1 << 20);
            budget.timers.addAwake(awake);
            budget.timers.observeWait(waitNanos, 0);
            cluster.budgets.put(each.id, budget);
            cluster.restart(each).driver.sleepsWhenIdle = true;
        }
        leader = cluster.leader();
        cluster.await(leader.add(0));
        cluster.run(5 * MS);
        cluster.all().forEach(each -> each.writing = each.isLeader());
        startIndex = leader.member.status().lastLogIndex();
        assertThat(appendedAfter(leader, 1)).as("the first command never waits").isOne();
    }

    private long appendedAfter(VirtualMember proposer, int commands) {
        for (int i = 0; i < commands; i++) {
            var _ = proposer.add(1);
        }
        cluster.run(3 * MS);
        return leader.member.status().lastLogIndex() - startIndex;
    }

    @Test
    void holdsOwnAndForwardedCommandsUntilTheCommit() {
        proposeOnHosts(10, 5 * MS);
        assertThat(appendedAfter(leader, 2)).isOne();
        assertThat(appendedAfter(cluster.follower(), 2)).isOne();
        cluster.all().forEach(each -> each.writing = true);
        cluster.run(3 * MS);
        assertThat(appendedAfter(leader, 0)).isEqualTo(5);
    }

    @Test
    void doesNotWaitForACommitThatIsSlowForOtherReasons() {
        proposeOnHosts(10, 2 * MS);
        assertThat(appendedAfter(leader, 1)).isOne();
        cluster.run(10 * MS);
        assertThat(appendedAfter(leader, 0)).isEqualTo(2);
    }

    @Test
    void releasesAFullBatch() {
        proposeOnHosts(10, 5 * MS);
        int full = ProposalBatcher.FULL_BATCH_COMMANDS;
        assertThat(appendedAfter(leader, full)).isEqualTo(1 + full);
    }

    @Test
    void pipelinesWithoutOtherGroups() {
        proposeOnHosts(1, 5 * MS);
        assertThat(appendedAfter(leader, 1)).isEqualTo(2);
    }
}
