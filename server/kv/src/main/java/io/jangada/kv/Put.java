package io.jangada.kv;

/**
 * Writes one key. The result is a {@link Result.PutResult}.
 *
 * @param lease the lease to attach the key to; 0 detaches it
 * @param prevKv whether to return the version that this put replaces
 * @param ignoreValue whether to keep the current value; {@code value} must be empty and the key
 *     must exist
 * @param ignoreLease whether to keep the current lease; {@code lease} must be 0 and the key must
 *     exist
 */
public record Put(
        Key key, Value value, long lease, boolean prevKv, boolean ignoreValue, boolean ignoreLease)
        implements Command, Operation {

    /** A plain put without a lease. */
    public static Put of(Key key, Value value) {
        return new Put(key, value, 0, false, false, false);
    }
}
