package io.jangada.spring;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.function.Consumer;

/** Passes properties to a builder, and names the one that it refuses. */
final class PropertyValues {
    private PropertyValues() {}

    /** A null value leaves the builder's default. */
    static <T> void set(String property, @Nullable T value, Consumer<T> setter) {
        try {
            if (value != null) {
                setter.accept(value);
            }
        } catch (IllegalArgumentException invalid) {
            throw new MemberStartException(property, invalid);
        }
    }

    static Path path(String name, @Nullable String text) {
        if (text == null || text.isBlank()) {
            throw new IllegalArgumentException(name + " must be a path, but is missing or empty");
        }
        if (text.contains("${")) {
            // Boot's binder keeps such text, which would become the name of a new, empty directory.
            throw new IllegalArgumentException(name + " has an unresolved placeholder: " + text);
        }
        return Path.of(text);
    }
}
