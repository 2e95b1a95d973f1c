package io.jangada.sim.internal.seed;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Fault.Link;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The shape of a network partition: which links it cuts. */
enum PartitionShape {
    /** Two groups that cannot reach each other. */
    SPLIT,
    /** One member is cut off in both directions. */
    ISOLATE,
    /** One member can send but not receive. */
    DEAF,
    /** One member can receive but not send. */
    MUTE,
    /** Two groups, and one member that reaches both. */
    BRIDGE,
    /** Each member reaches only its two neighbours. */
    RING,
    /** Random links are cut, each in one direction. */
    RAGGED;

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    List<Link> links(int members, Choice choice) {
        // Half of the time, the affected member is the current leader.
        boolean leader = choice.happens(0.5);
        int target = leader && affectsOneMember() ? 0 : 1 + choice.below(members);
        return links(members, target, 1 + choice.below(members), choice);
    }

    /** Returns a partition of {@link #of these links}. Only for shapes that affect one member. */
    Fault.Cut around(int target, int members, long at, long length) {
        return new Fault.Cut(at, length, of(target, members), word());
    }

    /** Returns the links to cut around one member; 0 stands for the current leader. */
    List<Link> of(int target, int members) {
        return links(members, target, 1, () -> 0);
    }

    private List<Link> links(int members, int target, int border, Choice choice) {
        List<Link> cut = new ArrayList<>();
        int first = target == 0 ? 0 : 1;
        for (int from = first; from <= members; from++) {
            for (int to = first; to <= members; to++) {
                if (from != to && cuts(from, to, target, border, members, choice)) {
                    cut.add(new Link(from, to));
                }
            }
        }
        return cut;
    }

    private boolean affectsOneMember() {
        return this == ISOLATE || this == DEAF || this == MUTE;
    }

    private boolean cuts(int from, int to, int target, int border, int members, Choice choice) {
        boolean apart = (from < border) != (to < border);
        return switch (this) {
            case SPLIT -> apart;
            case ISOLATE -> from == target || to == target;
            case DEAF -> to == target;
            case MUTE -> from == target;
            case BRIDGE -> apart && from != target && to != target;
            case RING -> Math.abs(from - to) != 1 && Math.abs(from - to) != members - 1;
            case RAGGED -> choice.happens(0.4);
        };
    }
}
