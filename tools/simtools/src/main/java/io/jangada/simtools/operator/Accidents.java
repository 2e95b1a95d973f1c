package io.jangada.simtools.operator;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.SeparateClusters;
import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.world.Fault;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Draws the faults that hit a cluster in the middle of a procedure. */
public final class Accidents {
    private static final int FAULTS_MAX = 2;
    private static final int START_OPERATIONS_MAX = 60;

    private final Choice choice;

    public Accidents(Choice choice) {
        this.choice = choice;
    }

    /** Schedules a few faults for the time that the cluster's next election takes. */
    public void disturb(SimWorld<?> world) {
        for (int left = choice.below(FAULTS_MAX + 1); left > 0; left--) {
            SeparateClusters.inject(world, draw(world));
        }
    }

    private Fault draw(SimWorld<?> world) {
        long timeout = world.electionTimeout();
        long at = world.now() + choice.spread(timeout / 100, 3 * timeout);
        long length = choice.spread(timeout / 10, 3 * timeout);
        int members = world.setup().members();
        int member = choice.below(members + 1);
        return switch (choice.below(8)) {
            case 0 -> new Fault.Crash(at, member, length);
            case 1 -> new Fault.PowerCut(at, List.of(member), length);
            case 2 ->
                    new Fault.PowerCut(
                            at, IntStream.rangeClosed(1, members).boxed().toList(), length);
            case 3 -> new Fault.CutOffStart(at, member, choice.below(START_OPERATIONS_MAX));
            case 4 -> new Fault.Pause(at, member, length);
            case 5 -> new Fault.Storm(at, length, 0.2, 0.2, 0.2);
            case 6 -> isolation(world, at, 1 + choice.below(members), length);
            // A new leader dies about when it proposes the fork.
            default ->
                    new Fault.Elected(
                            world.now(),
                            choice.spread(1000, timeout / 10),
                            new Fault.Crash(at, 0, length));
        };
    }

    /** Cuts the member at this address off from its peers now. */
    void isolate(SimWorld<?> world, int address, long nanos) {
        SeparateClusters.inject(world, isolation(world, world.now(), address + 1, nanos));
    }

    /**
     * Lets the leader send entries that it does not get to write, to the member at this address
     * only, and then cuts its power.
     */
    void loseLeadersLastEntries(Fleet fleet, SimWorld<?> world, int address) {
        long nanos = choice.between(1, 4) * world.electionTimeout() / 4;
        List<Integer> leaders = world.leadingHosts().stream().map(host -> host.number).toList();
        for (int member = 1; member <= world.setup().members(); member++) {
            if (leaders.contains(member)) {
                SeparateClusters.inject(world, new Fault.SlowDisk(world.now(), nanos, member, 1e4));
            } else if (member != address + 1) {
                isolate(world, member - 1, nanos);
            }
        }
        SeparateClusters.inject(world, new Fault.PowerCut(world.now() + nanos, leaders, 1));
        fleet.run(nanos);
    }

    private static Fault isolation(SimWorld<?> world, long at, int member, long nanos) {
        List<Fault.Link> links = new ArrayList<>();
        for (int peer = 1; peer <= world.setup().members(); peer++) {
            links.add(new Fault.Link(member, peer));
            links.add(new Fault.Link(peer, member));
        }
        return new Fault.Cut(at, nanos, links, "isolate");
    }
}
