package io.jangada.sim.internal.cluster;

/**
 * The monotonic clock of one machine. It runs at its own rate and can jump forward, but never goes
 * back.
 */
public final class SimClock {
    /** What a correct wall clock shows at the start of a run: 2030-01-01T00:00:00Z. */
    public static final long START_MILLIS = 1_893_456_000_000L;

    private long reading;
    private long since;
    private double rate = 1;
    private long wallOffsetMillis;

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

    /** The wall clock, which neither drifts nor jumps with the monotonic one. */
    long readWallMillis(long now) {
        return START_MILLIS + now / 1_000_000 + wallOffsetMillis;
    }

    void stepWall(long millis) {
        wallOffsetMillis += millis;
    }
}
