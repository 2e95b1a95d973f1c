package io.jangada.sim.testkit;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** A result or a view of the state, with its {@link Content} at the time when it was returned. */
final class Observation {
    private static final int TEXT_KEPT_MAX = 16 << 10;

    private final @Nullable Object object;
    private final String text;
    private final int hash;

    Observation(@Nullable Object object) {
        String content = Content.of(object);
        this.object = object;
        this.text = content.substring(0, Math.min(content.length(), TEXT_KEPT_MAX));
        this.hash = content.hashCode();
    }

    /**
     * Whether the content is the same, or {@code equals} says that the difference does not count.
     * One object that is returned twice may have changed in between, so only its content counts.
     */
    @SuppressWarnings("ReferenceEquality")
    boolean matches(Observation other) {
        return (hash == other.hash && text.equals(other.text))
                || (object != other.object && isEqual(other));
    }

    private boolean isEqual(Observation other) {
        try {
            return Objects.equals(object, other.object);
        } catch (RuntimeException thrown) {
            return false;
        }
    }

    /** Returns the content for a message, from where it differs from {@code other}. */
    String contrast(Observation other) {
        return Printable.contrast(text, other.text);
    }

    @Override
    public String toString() {
        return Printable.line(text);
    }
}
