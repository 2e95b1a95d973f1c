package io.jangada.node;

import static io.jangada.node.support.VirtualCluster.MILLISECOND;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** What must not wait for a tick while the driver reviews no feature. The clock stands still. */
final class SteadyTurnTest {
    private final VirtualCluster world = new VirtualCluster(1, 3, Settings.of(100, 1000));
    private final VirtualMember leader = world.leader();

    @BeforeEach
    void becomeSteady() {
        world.await(leader.add(1));
        world.run(100 * MILLISECOND);
        world.await(leader.add(1));
    }

    @Test
    void refusalOfTheDirectoryDeposesTheLeaderInItsNextTurn() {
        leader.guard.markRefused();
        var _ = leader.member.driver().doWork();

        assertThat(leader.member.driver.leader().isSelf()).isFalse();
    }

    @Test
    void newListenerIsCalledInTheNextTurn() {
        List<Long> terms = new ArrayList<>();
        leader.member.addListener(
                new NodeListener() {
                    @Override
                    public void leading(long term) {
                        terms.add(term);
                    }
                });
        var _ = leader.member.driver().doWork();

        assertThat(terms).containsExactly(leader.member.status().currentTerm());
    }
}
