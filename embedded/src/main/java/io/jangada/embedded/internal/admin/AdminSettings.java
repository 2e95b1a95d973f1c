package io.jangada.embedded.internal.admin;

import io.jangada.embedded.internal.Arguments;

import java.util.List;
import java.util.Set;

/**
 * Who may run {@code jangada raft} against a process.
 *
 * @param administrators the common names of their certificates
 */
public record AdminSettings(boolean enabled, Set<String> administrators) {
    public static final AdminSettings DEFAULT = new AdminSettings(true, Set.of());

    private static final int ADMINISTRATORS_MAX = 64;

    public AdminSettings withAdministrators(String... names) {
        Arguments.requireRange(
                "the number of administrators",
                Arguments.requireNonNull("administrators", names).length,
                0,
                ADMINISTRATORS_MAX);
        for (String name : names) {
            if (Arguments.requireNonNull("an administrator's name", name).isBlank()) {
                throw new IllegalArgumentException("an administrator's name must not be blank");
            }
        }
        return new AdminSettings(enabled, Set.copyOf(List.of(names)));
    }

    public AdminSettings disabled() {
        return new AdminSettings(false, administrators);
    }
}
