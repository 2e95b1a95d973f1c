package io.jangada.sim.world;

import io.jangada.node.ReadMode;
import io.jangada.sim.chance.Choice;

/**
 * What a run adds when its members take the protocol's shortcuts: connections that close, members
 * without shortcuts, and different uses of lease reads.
 */
final class ShortcutEnvironment<R> {
    /** When clients ask for lease reads. The first such read ends a member's lease waiver. */
    private enum LeaseUse {
        NEVER,
        ALWAYS,
        /** Only at a leader that was cut off, once the others may have replaced it. */
        AFTER_CUT
    }

    private final World<R> world;
    private final Choice choice;
    private final LeaseUse leaseUse;

    /** The number of the host that takes no shortcuts, like an older release, or -1. */
    private final int withoutShortcuts;

    ShortcutEnvironment(World<R> world, Choice choice) {
        this.world = world;
        this.choice = choice;
        this.leaseUse = LeaseUse.values()[choice.below(LeaseUse.values().length)];
        this.withoutShortcuts = choice.happens(0.2) ? choice.below(world.setup().members()) : -1;
    }

    boolean takesShortcuts(SimHost<R> host) {
        return host.number != withoutShortcuts;
    }

    boolean clientsUseLeases() {
        return leaseUse == LeaseUse.ALWAYS;
    }

    /** The peers of a crashed process see its connections close. */
    void onCrash(SimHost<R> crashed) {
        for (SimHost<R> peer : world.hosts()) {
            if (peer.number != crashed.number) {
                close(peer, crashed);
            }
        }
    }

    /** Most cuts close the link's connections, although both of its members keep running. */
    void onCut(SimHost<R> from, SimHost<R> to, boolean leaseReadsSafe) {
        if (choice.happens(0.9)) {
            close(to, from);
        }
        if (leaseReadsSafe && leaseUse != LeaseUse.NEVER && from.isLeader()) {
            long timeout = world.setup().core().electionTimeoutMin();
            world.eventQueue().after(choice.between(timeout / 2, timeout), () -> leaseRead(from));
        }
    }

    private void close(SimHost<R> observer, SimHost<R> peer) {
        Setup.Pace pace = world.setup().pace();
        world.eventQueue()
                .after(
                        choice.spread(pace.netMin(), pace.netMax()),
                        () -> observer.connectionLost(peer.id));
    }

    private void leaseRead(SimHost<R> host) {
        var member = host.member();
        if (member != null) {
            var unused = member.read(ReadMode.LEASE);
        }
    }
}
