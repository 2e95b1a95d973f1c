package io.jangada.node;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/**
 * Lets the two names of a {@link StateMachine} method default to each other, so that an
 * implementation may override either and a caller may use either. If neither is overridden, the
 * second default method sees that the first is delegating and ends the recursion.
 */
final class MethodAlias {
    static final MethodAlias SNAPSHOT = new MethodAlias();
    static final MethodAlias SNAPSHOT_BYTES = new MethodAlias();
    static final MethodAlias RESTORER = new MethodAlias();

    /** Holds the machine rather than a flag, because one machine may wrap another. */
    @SuppressWarnings("ThreadLocalUsage") // The only instances are the constants above.
    private final ThreadLocal<@Nullable StateMachine<?>> delegating = new ThreadLocal<>();

    private MethodAlias() {}

    /**
     * Calls the method's other name on behalf of a default method of {@code machine}, or {@code
     * fallback} if the call came from there.
     */
    @SuppressWarnings("ReferenceEquality")
    <T extends @Nullable Object> T delegate(
            StateMachine<?> machine, Supplier<T> otherName, Supplier<T> fallback) {
        StateMachine<?> outer = delegating.get();
        if (outer == machine) {
            return fallback.get();
        }
        delegating.set(machine);
        try {
            return otherName.get();
        } finally {
            delegating.set(outer);
        }
    }
}
