package io.jangada.kv;

/**
 * Deletes all keys in a range, in one revision. If there are none, the revision does not advance.
 * The result is a {@link Result.DeleteResult}.
 *
 * @param prevKv whether to return the deleted key-value pairs
 */
public record DeleteRange(KeyRange keyRange, boolean prevKv) implements Command, Operation {

    /** Returns a delete that does not return the deleted pairs. */
    public static DeleteRange of(KeyRange keyRange) {
        return new DeleteRange(keyRange, false);
    }
}
