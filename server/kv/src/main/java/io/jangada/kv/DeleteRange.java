package io.jangada.kv;

/**
 * Deletes all keys in a range, in one revision. If there are none, the revision does not advance.
 * The result is a {@link Result.DeleteResult}.
 *
 * @param prevKv whether to return the deleted key-value pairs
 */
public record DeleteRange(Span span, boolean prevKv) implements Command, Operation {

    /** Returns a delete that does not return the deleted pairs. */
    public static DeleteRange of(Span span) {
        return new DeleteRange(span, false);
    }
}
