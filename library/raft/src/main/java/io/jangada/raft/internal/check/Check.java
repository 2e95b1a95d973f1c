package io.jangada.raft.internal.check;

/**
 * Assertions that are always enabled. A failed check means a broken invariant or an invalid
 * argument; inside a running member it stops the member.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class Check {
    private Check() {}

    /** Throws {@link IllegalStateException} with the given message unless the condition is true. */
    public static void that(boolean condition, String message) {
        if (!condition) {
            throw new IllegalStateException(message);
        }
    }

    /**
     * Returns {@code index} if {@code 0 <= index < size}, and throws {@link IllegalStateException}
     * otherwise.
     */
    public static int index(int index, int size) {
        if (index < 0 || index >= size) {
            throw new IllegalStateException(
                    "index " + index + " is out of bounds for length " + size);
        }
        return index;
    }
}
