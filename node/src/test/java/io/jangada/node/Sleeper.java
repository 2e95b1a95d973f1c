package io.jangada.node;

/** Turns a part whenever it is asked to, or as a thread would: when woken, or out of patience. */
final class Sleeper {
    private static final long USUAL = 50 * World.MILLISECOND;

    boolean asAThread;
    int wakes;
    private long until;

    void wake() {
        wakes++;
        until = Long.MIN_VALUE;
    }

    boolean turn(Part part, long now) {
        if (!asAThread) {
            return part.turn();
        }
        if (now < until) {
            return false;
        }
        boolean worked = part.turn();
        until = worked ? now : now + part.patience(USUAL);
        return worked;
    }
}
