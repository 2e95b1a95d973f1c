package io.jangada.sim.internal.cluster;

import io.jangada.node.internal.member.Member;
import io.jangada.node.internal.protocol.placement.LeaderPreference;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.Input;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.world.HostCase;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/**
 * Places one group's leader as a host does: by a hash, and not on a host that drains. Checks HS4
 * and HS5.
 */
final class LeaderPlacement implements Extension {
    private final SimWorld<?> world;
    private final Set<ServerId> draining;

    /** By the number of the host. */
    private final int[] priorities;

    /** The member whose drain is complete in a run that has no more faults, or null. */
    private @Nullable ServerId drained;

    LeaderPlacement(SimWorld<?> world, Set<ServerId> draining) {
        this.world = world;
        this.draining = draining;
        Choice choice = world.choice("leader placement");
        this.priorities = world.hosts().stream().mapToInt(host -> choice.below(1 << 30)).toArray();
    }

    LeaderPreference preferenceOf(ServerId self) {
        return new LeaderPreference() {
            @Override
            public int applyAsInt(ServerId member) {
                return priority(member);
            }

            @Override
            public boolean declinesLeadership() {
                return draining.contains(self);
            }
        };
    }

    private int priority(ServerId member) {
        return priorities[world.host(member).number];
    }

    void onDrained(ServerId member) {
        drained = member;
    }

    @Override
    public void begin() {
        handOver();
    }

    private void handOver() {
        for (ServerId id : draining) {
            Member<?> member = world.host(id).member();
            if (member != null
                    && world.host(id).isLeader()
                    && member.members().voters().size() > 1) {
                var _ = member.transferLeadership(null);
            }
        }
        world.after(world.electionTimeout(), this::handOver);
    }

    @Override
    public void onStep(SimHost<?> host, CoreStep step) {
        if (step.input() instanceof Input.Transfer transfer && transfer.to().equals(drained)) {
            world.report("HS4", host.id + " began a transfer to the drained " + drained);
        }
        if (step.input() instanceof Input.ElectionElapsed
                && step.raft().status().currentTerm() == 0) {
            world.count(HostCase.FIRST_ELECTION_AT_ONCE.label());
            if (step.raft().members().voters().stream()
                    .anyMatch(voter -> priority(voter) > priority(host.id))) {
                world.report(
                        "HS5", host.id + " campaigned at once, but is not the preferred founder");
            }
        }
    }
}
