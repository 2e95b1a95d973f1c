package io.jangada.sim.internal.cluster;

/**
 * The monotonic clock of one machine. It runs at its own rate and can jump forward, but never goes
 * back.
 */
public final class SimClock {
    private long reading;
    private long since;
    private double rate = 1;

    /**
     * @param reading the initial reading, as of a machine that has been up for a while
     */
    SimClock(long reading) {
        this.reading = reading;
    }

    public long read(long now) {
        return reading + (long) ((double) (now - since) * rate);
    }

    void setRate(long now, double newRate) {
        reading = read(now);
        since = now;
        rate = newRate;
    }

    void jump(long now, long nanos) {
        reading = read(now) + nanos;
        since = now;
    }

    double rate() {
        return rate;
    }
}
