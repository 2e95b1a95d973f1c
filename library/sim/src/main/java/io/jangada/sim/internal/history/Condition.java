package io.jangada.sim.internal.history;

/**
 * A comparison in a transaction. It holds if the key was last modified in this revision. Revision 0
 * means that the key does not exist.
 */
public record Condition(String key, long revision) {
    boolean holds(Read current) {
        return current.modRevision() == revision;
    }

    @Override
    public String toString() {
        return "mod(" + key + ")=" + revision;
    }
}
