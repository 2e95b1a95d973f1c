package io.jangada.node;

import org.jspecify.annotations.Nullable;

/**
 * The result of {@link Node#query} or {@link Node#read(ReadMode, java.util.function.Supplier)}.
 *
 * @param <T> the type of the query's value
 */
public sealed interface QueryOutcome<T extends @Nullable Object> {
    /** The query returned {@code value} from the state after all entries up to {@code index}. */
    record Answered<T extends @Nullable Object>(long index, T value) implements QueryOutcome<T> {}

    /** The query threw {@code cause}. The member keeps running. */
    record Threw<T extends @Nullable Object>(Throwable cause) implements QueryOutcome<T> {}

    /** The query did not start, or did not end in time. Retrying is safe. */
    record Refused<T extends @Nullable Object>(Reason why) implements QueryOutcome<T> {}
}
