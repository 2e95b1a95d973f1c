package io.jangada.rules.bad;

/** Has a volatile field, which is allowed in the store but not in the Raft core. */
public final class Volatile {
    private volatile long published;

    public long published() {
        return published;
    }

    public void publish(long revision) {
        published = revision;
    }
}
