package io.jangada.sim.internal.history;

import org.jspecify.annotations.Nullable;

/**
 * The state of one key, as a client read it.
 *
 * @param value null if the key does not exist
 * @param modRevision the revision of the key's last change, or 0 if it does not exist
 */
public record Read(String key, @Nullable String value, long modRevision) {
    /** Requires a positive revision for a value, and revision 0 for an absent key. */
    public Read {
        if (value == null ? modRevision != 0 : modRevision <= 0) {
            throw new IllegalArgumentException(
                    "modRevision must be positive for a value and 0 for an absent key, was %s=%s@%d"
                            .formatted(key, value, modRevision));
        }
    }

    /** Returns a read that found no such key. */
    public static Read absent(String key) {
        return new Read(key, null, 0);
    }

    @Override
    public String toString() {
        return value == null ? "no " + key : key + "=" + value + "@" + modRevision;
    }
}
