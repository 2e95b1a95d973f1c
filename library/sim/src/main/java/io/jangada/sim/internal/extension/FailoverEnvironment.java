package io.jangada.sim.internal.extension;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.Extension;
import io.jangada.sim.internal.cluster.SimHost;
import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.world.Setup;

/** Closes connections, and draws how clients use lease reads. Fast failover depends on both. */
public final class FailoverEnvironment implements Extension {
    /** When clients ask for lease reads. The first such read ends a member's lease waiver. */
    private enum LeaseUse {
        NEVER,
        ALWAYS,
        /** Only at a leader that was cut off, once the others may have replaced it. */
        AFTER_CUT
    }

    private final SimWorld<?> world;
    private final Choice choice;
    private final LeaseUse leaseUse;

    public FailoverEnvironment(SimWorld<?> world, boolean alwaysUsesLeases) {
        this.world = world;
        this.choice = world.choice("shortcuts");
        this.leaseUse =
                alwaysUsesLeases
                        ? LeaseUse.ALWAYS
                        : LeaseUse.values()[choice.below(LeaseUse.values().length)];
        world.setClientsUseLeases(leaseUse == LeaseUse.ALWAYS);
    }

    /** The peers of a crashed process see its connections close. */
    @Override
    public void onCrash(SimHost<?> crashed) {
        world.peers(crashed).forEach(peer -> close(peer, crashed));
    }

    /** Most cuts close the link's connections, although both of its members keep running. */
    @Override
    public void onCut(SimHost<?> from, SimHost<?> to) {
        if (choice.happens(0.9)) {
            close(to, from);
        }
        if (world.areLeaseReadsSafe() && leaseUse != LeaseUse.NEVER && from.isLeader()) {
            long timeout = world.electionTimeout();
            world.after(choice.between(timeout / 2, timeout), from::readByLease);
        }
    }

    private void close(SimHost<?> observer, SimHost<?> peer) {
        if (world.isHosted()) {
            return; // HostLinks closes the connections of hosts.
        }
        Setup.Pace pace = world.setup().pace();
        world.after(
                choice.spread(pace.netMin(), pace.netMax()),
                () -> observer.connectionLost(peer.id));
    }
}
