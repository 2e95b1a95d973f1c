package io.jangada.server.etcd;

/**
 * Where many hear of each change, changes are told a few at a time, which costs little more than
 * one. Where few do, nobody waits. Times are nanoseconds. One volatile field, written by the thread
 * that tells and read by the one that applies.
 */
final class Crowd {
    private static final int FEW = 10;
    private static final int MANY = 100;

    private static final long REST_PER_ANSWER = 12_000;
    private static final long REST_MAX = 25_000_000;

    private static final long LINGER_PER_ANSWER = 64_000;
    private static final long LINGER_MAX = 20_000_000;

    /** So long after many were told last, they count no more. */
    private static final long MEMORY = 100_000_000;

    private record Told(int answers, long at) {}

    private volatile Told last = new Told(0, 0);

    /** So many {@code answers} were given at a time; returns how long the next ones are to wait. */
    long told(int answers, long now) {
        if (answers >= MANY) {
            last = new Told(answers, now);
        }
        return answers > FEW ? Math.min(answers * REST_PER_ANSWER, REST_MAX) : 0;
    }

    /** How long writes are to wait for one another, so that they are committed together, too. */
    long linger(long now) {
        Told told = last;
        return now - told.at < MEMORY ? Math.min(told.answers * LINGER_PER_ANSWER, LINGER_MAX) : 0;
    }
}
