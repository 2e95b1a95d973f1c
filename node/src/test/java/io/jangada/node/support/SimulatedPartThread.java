package io.jangada.node.support;

import io.jangada.node.Part;

/**
 * Runs a part either at every call, or as its thread would: only when woken or after its idle time.
 */
public final class SimulatedPartThread {
    private static final long IDLE_NANOS = 50 * VirtualCluster.MILLISECOND;

    public boolean sleepsWhenIdle;
    public int wakes;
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
        boolean worked = part.turn();
        sleepUntil = worked ? now : now + part.patience(IDLE_NANOS);
        return worked;
    }
}
