package io.jangada.node.support;

import io.jangada.node.internal.runtime.Part;

/**
 * Runs a part either at every call, or as its thread would: only when woken or after its idle time.
 */
public final class SimulatedPartThread {
    public long idleNanosMax = 50 * VirtualCluster.MILLISECOND;

    public boolean sleepsWhenIdle;
    public int wakes;

    /** The turns that followed a full sleep. */
    public int timedTurns;

    private long sleepUntil;

    void wake() {
        wakes++;
        sleepUntil = Long.MIN_VALUE;
    }

    boolean turn(Part part, long now) {
        if (!sleepsWhenIdle) {
            return part.turn();
        }
        if (now < sleepUntil) {
            return false;
        }
        timedTurns += sleepUntil == Long.MIN_VALUE ? 0 : 1;
        boolean worked = part.turn();
        sleepUntil = worked ? Long.MIN_VALUE : now + part.patience(idleNanosMax);
        return worked;
    }
}
