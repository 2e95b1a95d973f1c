package io.jangada.kv;

/**
 * The limits that one member applies to the commands it proposes. They may differ between members:
 * a limit that decides a command's outcome is stored in the command.
 *
 * @param quotaBytes the {@code Store.bytes} at which writes are rejected; positive
 * @param operationsMax the maximum number of compares, or of operations in one branch, of a
 *     transaction; positive
 */
public record Limits(long quotaBytes, int operationsMax) {

    public Limits {
        if (quotaBytes <= 0) {
            throw new IllegalArgumentException("quotaBytes must be positive, was " + quotaBytes);
        }
        if (operationsMax <= 0) {
            throw new IllegalArgumentException(
                    "operationsMax must be positive, was " + operationsMax);
        }
    }
}
