package io.jangada.sim.internal.disk;

import io.jangada.sim.chance.Choice;

import java.util.List;

/** Iterates over the outcomes that a {@link Fate} gives to the pending items of a power cut. */
final class FateIterator {
    private static final int MODES = 5;
    private static final List<Landing> LANDINGS = List.of(Landing.values());

    private final Fate fate;
    private int next;

    FateIterator(Fate fate) {
        this.fate = fate;
    }

    Landing next() {
        return fate.of(next++);
    }

    /**
     * Draws one of five kinds of power cut: no pending item persists, all do, about half do, a
     * random share does, or each item gets any {@link Landing}.
     */
    static Fate draw(Choice choice, boolean garbage) {
        int landingCount = garbage ? LANDINGS.size() : LANDINGS.indexOf(Landing.GARBAGE);
        return switch (choice.below(MODES)) {
            case 0 -> ignored -> Landing.OLD;
            case 1 -> ignored -> Landing.NEW;
            case 2 -> share(choice, 0.5);
            case 3 -> share(choice, choice.unit());
            default -> ignored -> LANDINGS.get(choice.below(landingCount));
        };
    }

    private static Fate share(Choice choice, double share) {
        return ignored -> choice.happens(share) ? Landing.NEW : Landing.OLD;
    }
}
